# Replaces the systemd unit, and uses the same settings files. Copy it to /etc/toystore on every machine, and run:
#   docker compose -f /etc/toystore/compose.yaml --env-file /etc/toystore/machine.env up --build --detach
x-service: &service
  image: toystore
  pull_policy: never
  network_mode: host
  read_only: true
  restart: unless-stopped
  stop_grace_period: 30s
  volumes: ['toystore:/data']
services:
  order:
    <<: *service
    build: /opt/toystore # once, for all three services
    env_file: [/etc/toystore/store.env]
    environment: { NODE_ID: 'order-${MACHINE}', HOST: '${ADDRESS}', DATA_DIR: /data/order }
    command: [apps/order/dist/main.js]
  catalog:
    <<: *service
    env_file: [/etc/toystore/store.env, /etc/toystore/catalog.env]
    environment: { NODE_ID: 'catalog-${MACHINE}', HOST: '${ADDRESS}', DATA_DIR: /data/catalog }
    command: [apps/catalog/dist/main.js]
  frontend:
    <<: *service
    env_file: [/etc/toystore/store.env]
    environment:
      { NODE_ID: 'frontend-${MACHINE}', HOST: '${ADDRESS}', INTERNAL_HOST: '${ADDRESS}', DATA_DIR: /data/frontend }
    command: [apps/frontend/dist/main.js]
volumes:
  toystore:
