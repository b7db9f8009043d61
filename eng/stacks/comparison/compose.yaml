# The services that compare.py observes. It adds the bound files.
x-service: &service
  image: comparison:1
  stop_grace_period: 2s

services:
  plain:
    <<: *service
    restart: always
    environment:
      EDITION: ${EDITION}
      TEXT: "two  words, $$HOME and ü"
      OVERRIDDEN: by the file
    volumes:
      - data:/data
      - seeded:/seeded
      - /anonymous
      - ./writable:/writable
      - ./fixed:/fixed:ro
      - ./single.conf:/etc/single.conf:ro
      - ./missing:/missing
    tmpfs: [/scratch, "/small:size=1m,mode=700"]
    secrets: [password]
    configs: [{ source: greeting, target: /etc/greeting, uid: "1000", mode: 0440 }]
    extra_hosts: ["printer:192.0.2.7"]
    depends_on: { setup: { condition: service_completed_successfully } }

  user:
    <<: *service
    restart: always
    user: app
    init: true
    hostname: chosen
    container_name: comparison-named
    working_dir: /made/here
    stop_signal: SIGUSR1
    tmpfs: [/scratch, /seeded]
    volumes: [data:/data]
    networks: { default: { aliases: [nickname] }, back: {} }
    healthcheck: { test: "id -u >/tmp/checked; pwd >>/tmp/checked", interval: 20s }

  hardened:
    <<: *service
    user: "4242:4343"
    entrypoint: [httpd, -f, -h, /www]
    read_only: true
    cap_drop: [ALL]
    cap_add: [CHOWN]
    security_opt: ["no-new-privileges:true"]
    mem_limit: 96m
    cpus: 0.5
    pids_limit: 40
    shm_size: 8m
    ulimits: { nofile: 777 }
    sysctls: { net.core.somaxconn: 777 }
    volumes: ["data:/data:ro", "bare:/seeded:nocopy"]
    networks: [back]

  stubborn:
    <<: *service
    hostname: stubborn
    entrypoint: [/bin/serve, stubborn]
    volumes: [data:/data]
    depends_on: { setup: { condition: service_completed_successfully } }

  setup:
    <<: *service
    entrypoint: [sh, -c]
    command: ["while sleep 1; [ -e /data/hold ]; do touch /data/held; done; echo setup >>/data/order"]
    volumes: [data:/data]

volumes: { data: {}, seeded: {}, bare: {} }
networks: { back: { internal: true } }
secrets: { password: { file: ./password.txt } }
configs: { greeting: { content: hello } }
