# Set the variable LAB_BUNDLE to the path, on the runners, of the bundle whose version .ci/lab-version names.
# Runs hold ledgers and logs. They are uploaded, and summed up in one report, only if the variable LAB_UPLOAD_RUNS is true.
# Rehearses the emergency plan on your runners. They need a shell executor, root, 2 processors and 8 GB of memory for each
# part; the tag says which ones have that. More machines: a larger number of parts.
# For the verdict as a comment on a merge request, set the masked variable COMMENT_TOKEN to a token with the scope `api`.
stages: [rehearse, report]

workflow:
  rules:
    - if: $CI_PIPELINE_SOURCE == "push" && $CI_OPEN_MERGE_REQUESTS # the merge request has a pipeline of its own
      when: never
    - if: $LAB_UPLOAD_RUNS == "true"
      variables: {UPLOAD_OF_PART: part-*, UPLOAD_OF_COMPARISON: runs/verify}
    - when: always

variables:
  LAB_NAME: ci$CI_JOB_ID # its own containers and networks, if jobs share a host
  LAB_SITE: $CI_PROJECT_DIR
  UPLOAD_OF_PART: verdict.md
  UPLOAD_OF_COMPARISON: verdict.md

default:
  tags: [failover-lab]
  before_script:
    - .ci/job site check .
  after_script:
    - .ci/job clean
    - .ci/job comment

rehearse:
  stage: rehearse
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule" || $CI_PIPELINE_SOURCE == "web"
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
    paths: [$UPLOAD_OF_PART]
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
    - .ci/job changes "$CI_MERGE_REQUEST_DIFF_BASE_SHA"
  artifacts:
    when: always
    paths: [$UPLOAD_OF_COMPARISON]

report:
  stage: report
  rules:
    - if: $LAB_UPLOAD_RUNS != "true"
      when: never
    - if: $CI_PIPELINE_SOURCE == "schedule" || $CI_PIPELINE_SOURCE == "web"
      when: always
  dependencies: [rehearse]
  before_script: [] # its failure would publish the cached index of an earlier pipeline
  cache: {key: runs-$CI_COMMIT_REF_SLUG, paths: [runs], when: always} # the trend
  script:
    - .ci/job report --merge part-*
    - .ci/job report --trend
  artifacts:
    when: always
    paths: [runs/index.html, runs/*/2*/report.html]
