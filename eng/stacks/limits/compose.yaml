# A request for /cgi-bin/start?NAME makes that service exhaust a resource.
services:
  web:
    image: busybox
    mem_limit: 96m
    cpus: 0.5
    ports: ["8000"]
    volumes: [site:/site]
    command:
      - sh
      - -ec
      - |
        mkdir -p /site/cgi-bin && cd /site
        printf '#!/bin/sh\necho; nc "$$QUERY_STRING" 7000 </dev/null\n' >cgi-bin/start && chmod +x cgi-bin/start
        cat /sys/fs/cgroup/memory.max /sys/fs/cgroup/cpu.max >limits
        echo started >>starts
        exec httpd -f -p 8000

  memory:
    image: busybox
    mem_limit: 32m
    command: sh -c 'echo started | nc -l -p 7000; exec dd if=/dev/zero of=/dev/null bs=512M count=1'

  tmpfs:
    image: busybox
    mem_limit: 32m
    tmpfs: ["/scratch:size=512m"]
    command: sh -c 'echo started | nc -l -p 7000; exec dd if=/dev/zero of=/scratch/file bs=1M'

  machine:
    image: busybox
    mem_limit: 4g
    command: sh -c 'echo started | nc -l -p 7000; exec dd if=/dev/zero of=/dev/null bs=1500M count=1'

  threads:
    image: busybox
    pids_limit: 500
    command: sh -c 'echo started | nc -l -p 7000; while :; do sleep 9999 & done'

  processor:
    image: busybox
    # It does not restart, so it keeps answering for a client whose first request timed out.
    command:
      - sh
      - -c
      - |
        echo started | nc -l -p 7000
        for i in $$(seq 16); do while :; do :; done & done
        while :; do echo started | nc -l -p 7000; done

volumes:
  site:
