# Three Jangada members on one host, without TLS or authentication. docs/operate/containers.md describes this file.
#
#   docker compose up --detach --wait
#   docker compose exec jangada-1 jangada endpoint status --cluster -w table
name: jangada

x-member: &member
  image: ${JANGADA_IMAGE:-jangada:0.9.0}
  # The image is in no public registry, so a pull of this name could only fetch a stranger's.
  pull_policy: ${JANGADA_PULL_POLICY:-never}
  restart: unless-stopped
  # A member takes this limit as its memory budget, whatever the size of its store. Swapping a heap stalls the member, so there is no swap.
  mem_limit: ${JANGADA_MEMORY:-1g}
  memswap_limit: ${JANGADA_MEMORY:-1g}
  ulimits:
    nofile: 65536
  read_only: true
  tmpfs:
    - /tmp:mode=1777,size=64m
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  stop_grace_period: 30s
  healthcheck:
    # The image has no curl, and "jangada endpoint health" would start a second JVM within the member's memory limit.
    test:
      - CMD
      - bash
      - -c
      - >-
        exec 3<>/dev/tcp/localhost/2381
        && printf 'GET /readyz HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' >&3
        && read -r _ status _ <&3
        && [[ $$status == 200 ]]
    interval: 5s
    timeout: 5s
    retries: 3
    start_period: 5m

x-environment: &environment
  ETCD_DATA_DIR: /var/lib/jangada/data
  ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
  ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
  ETCD_LISTEN_METRICS_URLS: http://0.0.0.0:2381
  ETCD_INITIAL_CLUSTER: jangada-1=http://jangada-1:2380,jangada-2=http://jangada-2:2380,jangada-3=http://jangada-3:2380
  ETCD_INITIAL_CLUSTER_STATE: ${JANGADA_INITIAL_CLUSTER_STATE:-new}
  ETCD_INITIAL_CLUSTER_TOKEN: ${COMPOSE_PROJECT_NAME}
  ETCD_AUTO_COMPACTION_RETENTION: 1h
  ETCD_MAX_CLUSTER_VERSION: ${JANGADA_MAX_CLUSTER_VERSION:-}
  # A recreated container may have a new address, and by default the JVM remembers the old one for 30 seconds.
  JANGADA_JAVA_OPTS: -Dsun.net.inetaddr.ttl=2

services:
  jangada-1:
    <<: *member
    environment:
      <<: *environment
      ETCD_NAME: jangada-1
      ETCD_ADVERTISE_CLIENT_URLS: http://jangada-1:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://jangada-1:2380
    ports: ["127.0.0.1:2379:2379"]
    volumes: ["data-1:/var/lib/jangada"]

  jangada-2:
    <<: *member
    environment:
      <<: *environment
      ETCD_NAME: jangada-2
      ETCD_ADVERTISE_CLIENT_URLS: http://jangada-2:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://jangada-2:2380
    ports: ["127.0.0.1:22379:2379"]
    volumes: ["data-2:/var/lib/jangada"]

  jangada-3:
    <<: *member
    environment:
      <<: *environment
      ETCD_NAME: jangada-3
      ETCD_ADVERTISE_CLIENT_URLS: http://jangada-3:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://jangada-3:2380
    ports: ["127.0.0.1:32379:2379"]
    volumes: ["data-3:/var/lib/jangada"]

volumes:
  data-1:
  data-2:
  data-3:
