# Programs that change owners and users, and two servers on one port. The client serves what each of them answers.
services:
  db: &postgres
    image: postgres:15
    environment: { POSTGRES_HOST_AUTH_METHOD: trust }
  db999:
    <<: *postgres
    user: "999:999"
  cache:
    image: redis:7
  maria:
    image: mariadb:10.11
    environment: { MARIADB_ROOT_PASSWORD: drill }
  web1:
    image: nginx:1
    hostname: first
  web2:
    image: nginx:1
    hostname: second
  s6:
    image: example/s6
  client:
    image: postgres:15
    init: true
    ports: ["127.0.0.1:${WEB_PORT:-8000}:8000"]
    working_dir: /tmp
    entrypoint: [bash, -c]
    command:
      - |
        ask() { until answer=$$(eval "$$1" 2>/dev/null); do sleep 3; done; echo "$$answer" | tee -a answers; }
        httpd -p 8000
        for host in db db999; do ask "psql -h $$host -U postgres -Atc 'select user'"; done
        ask "printf 'PING\nQUIT\n' | nc cache 6379 | grep -o PONG"
        ask "head -c 40 </dev/tcp/maria/3306 | grep -ao MariaDB"
        for host in web1 web2 s6:8000; do ask "wget -qO- http://$$host/"; done
        mv answers index.html
        exec sleep 9999
