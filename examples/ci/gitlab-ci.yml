# A GitLab job that compiles on the workers of kubernetes.yml, and keeps its results in S3-compatible storage.
# Copy it into .gitlab-ci.yml. docs/ci.md lists the CI/CD variables that it needs.
build:
  image: $BUILD_IMAGE
  variables:
    HG_MDNS: "off"
    HG_PEERS: workers.hybridgrid.svc.cluster.local:9000
    HG_CACHE_REMOTE: s3://$CACHE_BUCKET/$CI_PROJECT_PATH_SLUG
  script:
    # Without its key, the job would get no workers, and would accept any result in the bucket.
    - test -f "$HG_MESH_KEY"
    - hgbuild make -j16
