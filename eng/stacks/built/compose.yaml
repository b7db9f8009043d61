services:
  web:
    build:
      context: .
      args: { GREETING: hello }
    init: true
    ports: ["127.0.0.1:${WEB_PORT:-8000}:8000"]
    volumes: [numbers:/data]

volumes:
  numbers:
