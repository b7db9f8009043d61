services:
  web:
    image: busybox
    command: httpd -f -p 8080 -h /site
    init: true
    ports:
      - "8080:8080"
    volumes:
      - ./site:/site:ro
      - orders:/data

volumes:
  orders:
