# The profiles that a new baseline records. They use every key and every form of path.
# The test replaces the words in capitals.
events:
  server: SERVER
  tls: false
  token-file: ~/token
  source: json
  zone: Asia/Tokyo
kafka:
  bootstrap-server: BROKERS
  command-config: client.properties
  schema-registry: REGISTRY
  schema-registry-config: registry.properties
  zone: "+08:00"
flow: {server: "SERVER", source: header}
secure: # Only listed, which checks its keys and paths.
  server: SERVER
  tls: yes
  tls-ca: HOME/ca.pem
  tls-cert: ~/client.pem
  tls-key: ../../client.key
  tls-server-name: localhost
