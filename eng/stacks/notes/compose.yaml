services:
  app:
    image: example/notes:${NOTES_VERSION:-1}
    init: true
    ports: ["127.0.0.1:${WEB_PORT:-8000}:8000"]
    environment:
      DATABASE_URL: postgres://postgres:drill@db
    depends_on:
      db: { condition: service_healthy }
      cache: { condition: service_started }

  db:
    image: postgres:15
    environment:
      POSTGRES_PASSWORD: drill
    volumes:
      - db:/var/lib/postgresql/data
      - ./schema.sql:/docker-entrypoint-initdb.d/schema.sql:ro
    healthcheck:
      test: pg_isready -h 127.0.0.1 -U postgres
      interval: 5s
      start_period: 5m

  cache:
    image: redis:7

volumes:
  db:
