# Three nodes in containers. `docker compose up --build`, then on this machine:
#   keys          eval "$(docker compose exec -T n1 quil env | grep AWS)"
#   S3 gateways   http://127.0.0.1:8600, :8610, :8620
#   apps          http://NAME.localhost:8606, :8616, :8626
#   dashboards    docker compose exec n1 quil dashboard --node n1    prints an address; so for n2 and n3
x-node: &node
  image: quilactors
  pull_policy: never
  init: true
  cap_drop: [ALL]
  restart: unless-stopped
  logging: { driver: json-file, options: { max-size: 20m, max-file: "5" } }
  # The node limits its stop itself, and takes this long only to encrypt large volumes.
  stop_grace_period: 3700s
  depends_on:
    init:
      condition: service_completed_successfully

services:
  # The only service that builds the image, and that sees all nodes' keys.
  init:
    build:
      context: .
    image: quilactors
    network_mode: none
    user: root
    entrypoint: ["quil-init"]
    command: ["--nodes", "3", "--addresses", "172.30.83.11,172.30.83.12,172.30.83.13"]
    volumes:
      - home:/var/lib/quil
      - n1-keys:/var/lib/quil/n1
      - n2-keys:/var/lib/quil/n2
      - n3-keys:/var/lib/quil/n3
      - home:/volumes/home
      - n1:/volumes/n1
      - n2:/volumes/n2
      - n3:/volumes/n3

  n1:
    <<: *node
    command: ["run", "--config", "/var/lib/quil/n1/node.conf", "--set", "quil.node.data=/data"]
    volumes: ["home:/var/lib/quil", "n1-keys:/var/lib/quil/n1", "n1:/data"]
    ports: ["127.0.0.1:8600:8600", "127.0.0.1:8601:8601", "127.0.0.1:8602:8602", "127.0.0.1:8606:8606"]
    healthcheck: &health
      test: ["CMD", "curl", "-fsS", "http://127.0.0.1:8601/readyz"]
      interval: 5s
      timeout: 5s
      start_period: 5m
      retries: 6
    networks:
      quil:
        ipv4_address: 172.30.83.11

  n2:
    <<: *node
    command: ["run", "--config", "/var/lib/quil/n2/node.conf", "--set", "quil.node.data=/data"]
    volumes: ["home:/var/lib/quil", "n2-keys:/var/lib/quil/n2", "n2:/data"]
    ports: ["127.0.0.1:8610:8610", "127.0.0.1:8611:8611", "127.0.0.1:8612:8612", "127.0.0.1:8616:8616"]
    healthcheck:
      <<: *health
      test: ["CMD", "curl", "-fsS", "http://127.0.0.1:8611/readyz"]
    networks:
      quil:
        ipv4_address: 172.30.83.12

  n3:
    <<: *node
    command: ["run", "--config", "/var/lib/quil/n3/node.conf", "--set", "quil.node.data=/data"]
    volumes: ["home:/var/lib/quil", "n3-keys:/var/lib/quil/n3", "n3:/data"]
    ports: ["127.0.0.1:8620:8620", "127.0.0.1:8621:8621", "127.0.0.1:8622:8622", "127.0.0.1:8626:8626"]
    healthcheck:
      <<: *health
      test: ["CMD", "curl", "-fsS", "http://127.0.0.1:8621/readyz"]
    networks:
      quil:
        ipv4_address: 172.30.83.13

volumes:
  home:
  n1-keys:
  n2-keys:
  n3-keys:
  n1:
  n2:
  n3:

networks:
  quil:
    ipam:
      config:
        - subnet: 172.30.83.0/24
