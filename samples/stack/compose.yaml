# Counts visits twice: in Redis, and in a file. It runs with `quil app deploy` and with `docker compose up`.
name: visits

services:
  web:
    image: busybox
    command: httpd -f -p 8080 -h /site
    init: true
    ports:
      - "8080:8080"
    environment:
      GREETING: ${GREETING:-Hello}
    volumes:
      - ./site:/site:ro
      - log:/data
    depends_on:
      redis:
        condition: service_healthy

  redis:
    image: redis:7
    volumes:
      - counts:/data
    healthcheck:
      test: test "$$(redis-cli ping)" = PONG
      interval: 2s
      retries: 30

volumes:
  log:
  counts:
