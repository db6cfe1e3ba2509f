# Rehearses the emergency plan on your runners. They need a shell executor, root, 2 processors and 8 GB of memory for each
# part; the tag says which ones have that. More machines: a larger number of parts.
# For the verdict as a comment on a merge request, set the masked variable COMMENT_TOKEN to a token with the scope `api`.
stages: [rehearse, report]

workflow:
  rules:
    - if: $CI_PIPELINE_SOURCE == "push" && $CI_OPEN_MERGE_REQUESTS # the merge request has a pipeline of its own
      when: never
    - when: always

variables:
  LAB_NAME: ci$CI_JOB_ID # its own containers and networks, if jobs share a host

default:
  tags: [failover-lab]
  cache:
    key: {files: [requirements.lock]}
    paths: [.lab/cache]
  after_script:
    - .ci/job clean
    - .ci/job comment

rehearse:
  stage: rehearse
  parallel: 4
  timeout: 1h
  variables:
    LAB_RUNS: $CI_PROJECT_DIR/part-$CI_NODE_INDEX
  script:
    - .ci/job rehearse --shard "$CI_NODE_INDEX/$CI_NODE_TOTAL"
  after_script:
    - .ci/job key "$CI_NODE_INDEX" >key.env
    - .ci/job clean
  artifacts:
    when: always
    paths: [part-*]
    reports:
      dotenv: key.env
      junit: part-*/junit.xml

compare:
  stage: rehearse
  timeout: 2h
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  variables:
    GIT_DEPTH: 0
  script:
    - .ci/job verify --against "$CI_MERGE_REQUEST_DIFF_BASE_SHA"
  artifacts:
    when: always
    paths: [runs/verify]

report:
  stage: report
  when: always
  dependencies: [rehearse]
  cache: {key: runs-$CI_COMMIT_REF_SLUG, paths: [runs], when: always} # the trend
  script:
    - .ci/job report --merge part-*
    - LAB_TRUST="$(tail -n 2000 runs/.keys)" .venv/bin/lab report --trend
  artifacts:
    when: always
    paths: [runs/index.html, runs/*/2*/report.html]
