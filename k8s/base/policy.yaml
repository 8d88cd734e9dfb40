# Denies every call. Replace it in your overlay; docs/security.md describes the format.
grants: []
