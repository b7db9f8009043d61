services:
  gitea:
    image: gitea/gitea:1
    restart: unless-stopped
    ports: ["127.0.0.1:${WEB_PORT:-3000}:3000", "127.0.0.1:${SSH_PORT:-2222}:22"]
    environment:
      - GITEA__database__DB_TYPE=postgres
      - GITEA__database__HOST=db:5432
      - GITEA__database__NAME=gitea
      - GITEA__database__USER=gitea
      - GITEA__database__PASSWD=drill
      - GITEA__security__INSTALL_LOCK=true
      - GITEA__cron.update_checker__ENABLED=false
    volumes:
      - ./gitea:/data
      - /etc/localtime:/etc/localtime:ro
    depends_on: [db]

  db:
    image: postgres:15
    restart: unless-stopped
    environment:
      - POSTGRES_USER=gitea
      - POSTGRES_PASSWORD=drill
    volumes:
      - ./postgres:/var/lib/postgresql/data
