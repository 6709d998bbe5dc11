# Adds the etcd API to the nodes of docker-compose.yml, on ports 2379 to 2381:
#
#   docker compose -f docker-compose.yml -f docker/etcd.yml up -d
#
# The member list names the published ports at CANVASS_ETCD_HOST. If your clients are containers in the nodes' network,
# delete the lines with KV_ETCD_URL. The list then has URLs such as http://kv-2:2379.

services:
  kv-1:
    environment:
      KV_ETCD_PORT: "2379"
      KV_ETCD_URL: http://${CANVASS_ETCD_HOST:-127.0.0.1}:2379
    ports: ["${CANVASS_BIND:-127.0.0.1}:2379:2379"]

  kv-2:
    environment:
      KV_ETCD_PORT: "2379"
      KV_ETCD_URL: http://${CANVASS_ETCD_HOST:-127.0.0.1}:2380
    ports: ["${CANVASS_BIND:-127.0.0.1}:2380:2379"]

  kv-3:
    environment:
      KV_ETCD_PORT: "2379"
      KV_ETCD_URL: http://${CANVASS_ETCD_HOST:-127.0.0.1}:2381
    ports: ["${CANVASS_BIND:-127.0.0.1}:2381:2379"]
