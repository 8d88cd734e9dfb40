# The policy that a new baseline records. It uses every key of the format. The tokens are "secret-admin",
# "secret-billing" and "secret-rotated", and the test inserts the URL of its own issuer.
tokens:
  - name: admin
    sha256: 3ca2a2f7307bf53f8bc35f40f2cc5d617de1fa8e40515c6fe7dcbbef8960dceb
  - name: billing
    sha256: 7507c708f26cb642dfe30fc5dd1b1cabf2f79209b3a5d8c7b93ff08fb2663cf8
  - name: billing
    sha256: a991a65ce459ff53272781bf1a5429bb4d230ddefb58986b29bf15976f5b569c
oidc:
  issuer: ISSUER
  audience: whence
  name-claim: sub
  roles-claim: groups
trusted-proxies: [127.0.0.6, 10.0.0.0/8, "spiffe://cluster.local/ns/mesh/sa/gateway"]
grants:
  - principals: ["token:admin"]
    permissions: [lookup, read-records, commit, reset, write, admin]
    sources: ["*"]
    topics: ["*"]
    groups: ["*"]
  - principals: ["token:billing", "spiffe://cluster.local/ns/billing/*", "cert:CN=app,O=Example"]
    permissions: [commit]
    sources: [live]
    topics: ["event*"]
    groups: ["billing*"]
  - principals: ["role:sre"]
    permissions: [reset]
    sources: ["*"]
    topics: [events]
    groups: [audit]
  - principals: ["oidc:alice"]
    permissions: [read-records]
    sources: ["*"]
    topics: [private]
  - principals: [anonymous]
    permissions: [lookup]
    sources: [live]
    topics: [events]
rate-limits:
  - principals: ["token:*"]
    requests-per-second: 1000
