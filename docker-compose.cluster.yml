# Makes n1 of docker-compose.yml one node on three machines, with a database for its journal:
#   docker compose -f docker-compose.yml -f docker-compose.cluster.yml up --build [--scale worker=4]
#   S3 gateways   http://127.0.0.1:8600, :8700, :8800: the same node, whichever of its machines leads
#   apps          http://NAME.localhost:8606, :8706, :8806: likewise
#   MQTT          127.0.0.1:8604, :8704, :8804: only the leading machine answers
#   dashboards    docker compose exec n1 quil dashboard --node n1/m1    prints an address; so for m2 and m3
#   machines      docker compose exec n1 quil cluster ls --node n1/m1
x-machine: &machine
  image: quilactors
  pull_policy: never
  init: true
  cap_drop: [ALL]
  restart: unless-stopped
  logging: { driver: json-file, options: { max-size: 20m, max-file: "5" } }
  # The node limits its stop itself, and takes this long only to encrypt large volumes.
  stop_grace_period: 3700s
  depends_on: &needs
    init:
      condition: service_completed_successfully
    postgres:
      condition: service_healthy
  networks: [quil]

services:
  init:
    entrypoint: ["sh", "-ec"]
    command:
      - |
        quil-init --nodes 3 --machines 4 --addresses \
          172.30.83.11,172.30.83.30,172.30.83.31,172.30.83.41,172.30.83.12,172.30.83.13
        # The database's user and the node each get a copy that only they can read.
        [ -s /secret/password ] || (umask 077 && head -c 18 /dev/urandom | base64 >/secret/password)
        chown 999 /secret /secret/password
        install -m 600 -o quil -g quil /secret/password /var/lib/quil/n1/postgres.password
        cat >/var/lib/quil/n1/journal.conf <<END
        quil.journal {
          store = postgres
          postgres { host = postgres, database = quil, user = quil, password-file = ./postgres.password }
        }
        END
    volumes: ["secret:/secret", "m2:/volumes/m2", "m3:/volumes/m3"]

  postgres:
    image: ${QUIL_POSTGRES:-docker.io/library/postgres:17}
    restart: unless-stopped
    logging: { driver: json-file, options: { max-size: 20m, max-file: "5" } }
    depends_on:
      init:
        condition: service_completed_successfully
    environment:
      POSTGRES_USER: quil
      POSTGRES_DB: quil
      POSTGRES_PASSWORD_FILE: /secret/password
    volumes: ["postgres:/var/lib/postgresql/data", "secret:/secret:ro"]
    healthcheck:
      test: ["CMD", "pg_isready", "-h", "127.0.0.1", "-U", "quil"]
      interval: 2s
      timeout: 5s
      start_period: 2m
      retries: 5
    networks: [quil]

  n1:
    command: ["run", "--config", "/var/lib/quil/n1/m1/node.conf", "--set", "quil.node.data=/data"]
    depends_on: *needs
    # 8602 is now a port of the cluster, and MQTT moves to 8604.
    ports: !override ["127.0.0.1:8600:8600", "127.0.0.1:8601:8601", "127.0.0.1:8604:8604", "127.0.0.1:8606:8606"]

  m2:
    <<: *machine
    command: ["run", "--config", "/var/lib/quil/n1/m2/node.conf", "--set", "quil.node.data=/data"]
    volumes: ["home:/var/lib/quil", "n1-keys:/var/lib/quil/n1", "m2:/data"]
    ports: ["127.0.0.1:8700:8600", "127.0.0.1:8701:8601", "127.0.0.1:8704:8604", "127.0.0.1:8706:8606"]
    healthcheck: &health
      test: ["CMD", "curl", "-fsS", "http://127.0.0.1:8601/readyz"]
      interval: 5s
      timeout: 5s
      start_period: 5m
      retries: 6
    networks:
      quil:
        ipv4_address: 172.30.83.30

  m3:
    <<: *machine
    command: ["run", "--config", "/var/lib/quil/n1/m3/node.conf", "--set", "quil.node.data=/data"]
    volumes: ["home:/var/lib/quil", "n1-keys:/var/lib/quil/n1", "m3:/data"]
    ports: ["127.0.0.1:8800:8600", "127.0.0.1:8801:8601", "127.0.0.1:8804:8604", "127.0.0.1:8806:8606"]
    healthcheck: *health
    networks:
      quil:
        ipv4_address: 172.30.83.31

  # They compute for the machine that leads. All have the certificate of m4.
  worker:
    <<: *machine
    scale: 0
    command:
      - run
      - --config=/var/lib/quil/n1/m4/node.conf
      - --set=quil.node.data=/data
      - --set=quil.cluster.roles=worker
      - --set=quil.cluster.name=null
      - --set=quil.cluster.host=null
      - --set=quil.admin.socket=/data/quil.sock
      - --set=quil.admin.token-file=/data/admin.token
    volumes: ["home:/var/lib/quil", "n1-keys:/var/lib/quil/n1"]
    healthcheck: *health

volumes:
  secret:
  postgres:
  m2:
  m3:
