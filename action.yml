# docs/use/ACTION.md shows how to use this action. It has not run on GitHub.
name: decentd review
description: A council of language models reviews a pull request, and keeps one comment up to date.

inputs:
  models:
    description: The members' models, as for `decentctl up`. Pass their API keys with `env`.
    required: true
  fail-on:
    description: "`minor`, `major` or `critical`: such a finding, or an incomplete review, fails the job."
    default: ""
  up-options:
    description: Further options of `decentctl up`.
    default: ""
  review-options:
    description: Further options of `decentctl review`.
    default: ""
  sarif:
    description: With `true`, also write the findings as SARIF.
    default: "false"
  token:
    description: The token that writes the comment. An empty one writes no comment.
    default: ${{ github.token }}

outputs:
  markdown:
    description: The path of the review as Markdown.
    value: ${{ steps.review.outputs.markdown }}
  sarif:
    description: The path of the review as SARIF.
    value: ${{ steps.review.outputs.sarif }}

# Inputs reach the scripts as variables, so that the shell never reads them as commands.
runs:
  using: composite
  steps:
    - id: sources
      shell: bash
      run: '"$GITHUB_ACTION_PATH/deploy/action/programs" key >>"$GITHUB_OUTPUT"'

    - id: cache
      uses: actions/cache/restore@v5
      with:
        path: ${{ runner.temp }}/decentd-programs
        key: ${{ steps.sources.outputs.key }}

    - shell: bash
      run: '"$GITHUB_ACTION_PATH/deploy/action/programs" install "$RUNNER_TEMP/decentd-programs"'

    # A separate step, because actions/cache saves nothing after a review that fails the job.
    - if: ${{ steps.cache.outputs.cache-hit != 'true' }}
      uses: actions/cache/save@v5
      with:
        path: ${{ runner.temp }}/decentd-programs
        key: ${{ steps.sources.outputs.key }}

    # Other events only fill the cache.
    - id: review
      if: ${{ github.event.pull_request.number }}
      shell: bash
      run: python3 -I "$GITHUB_ACTION_PATH/deploy/action/review.py" "$RUNNER_TEMP/decentd-programs"
      env:
        MODELS: ${{ inputs.models }}
        FAIL_ON: ${{ inputs.fail-on }}
        UP_OPTIONS: ${{ inputs.up-options }}
        REVIEW_OPTIONS: ${{ inputs.review-options }}
        SARIF: ${{ inputs.sarif }}
        BASE: ${{ github.event.pull_request.base.sha }}
        BASE_BRANCH: ${{ github.event.pull_request.base.ref }}
        HEAD: ${{ github.event.pull_request.head.sha }}

    - if: ${{ always() && steps.review.outputs.council }}
      shell: bash
      run: '[[ ! -d $COUNCIL/nodes ]] || "$RUNNER_TEMP/decentd-programs/decentctl" down --dir "$COUNCIL"'
      env:
        COUNCIL: ${{ steps.review.outputs.council }}

    - if: ${{ !cancelled() && steps.review.outputs.markdown && inputs.token }}
      shell: bash
      run: python3 -I "$GITHUB_ACTION_PATH/deploy/action/comment.py" "$NUMBER" "$MARKDOWN"
      env:
        NUMBER: ${{ github.event.pull_request.number }}
        MARKDOWN: ${{ steps.review.outputs.markdown }}
        TOKEN: ${{ inputs.token }}
