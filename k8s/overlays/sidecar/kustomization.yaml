# An example application with Whence in its pod. Copy this directory, or merge it into your own workload.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - deployment.yaml
# Uncomment to let Prometheus scrape the sidecar. This turns the HTTP API off.
# components: [metrics]
configMapGenerator:
  - name: whence-sidecar
    envs:
      - settings.env
images:
  - name: whence
    newName: whence
    newTag: 1.3.0
