# Shared by both PostgreSQL nodes. PatroniCases sets what differs between them through the environment.
scope: jangada
etcd3:
  username: patroni
  password: pw
bootstrap:
  dcs:
    # The shortest TTL that Patroni 3.1 and newer accept.
    ttl: 20
    loop_wait: 1
    retry_timeout: 3
    postgresql:
      use_pg_rewind: true
      parameters:
        # Keep everything in the data directory, so that a killed node leaves nothing behind.
        dynamic_shared_memory_type: mmap
        unix_socket_directories: ''
        shared_buffers: 16MB
        max_connections: 20
  initdb:
    - encoding: UTF8
    - locale: C.UTF-8
    - data-checksums
  pg_hba:
    - host all all 127.0.0.1/32 trust
    - host replication all 127.0.0.1/32 trust
postgresql:
  authentication:
    superuser:
      username: postgres
    replication:
      username: copier
    rewind:
      username: rewinder
