# For a tag such as v1.2.3: runs the release gate, builds the release and the image, and publishes them.
# ops/release/README.md lists the secrets and variables.
name: Release

on:
  push:
    tags: ["v[0-9]*"]

permissions:
  contents: read

concurrency: release

defaults:
  run:
    shell: bash

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    environment: release
    steps:
      - name: Check the settings of the repository
        env:
          MISSING: >-
            ${{ !secrets.SIGNING_KEY && 'SIGNING_KEY' || '' }} ${{ !vars.SIGNING_KEY_ID && 'SIGNING_KEY_ID' || '' }}
            ${{ !secrets.CENTRAL_TOKEN && 'CENTRAL_TOKEN' || '' }} ${{ !vars.CENTRAL_URL && 'CENTRAL_URL' || '' }}
            ${{ !vars.IMAGE && 'IMAGE' || '' }}
        run: |
          if [ -n "${MISSING// /}" ]; then
            echo "::error::The environment 'release' lacks: $MISSING"
            exit 1
          fi
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-python@v7
        with:
          python-version-file: .python-version
      - uses: azure/setup-helm@v5
      - name: Build and sign the release
        env:
          SIGNING_KEY: ${{ secrets.SIGNING_KEY }}
          SIGNING_KEY_ID: ${{ vars.SIGNING_KEY_ID }}
          RELEASE_KEY_PASSPHRASE: ${{ secrets.SIGNING_KEY_PASSPHRASE }}
          IMAGE: ${{ vars.IMAGE }}
        run: |
          gpg --batch --quiet --import <<<"$SIGNING_KEY"
          unset SIGNING_KEY
          ops/release/build --key "$SIGNING_KEY_ID" --url "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" \
            --image "$IMAGE" --tag "$GITHUB_REF_NAME"
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: target/release
          if-no-files-found: error

  # After the build, which finds a wrong tag or key within seconds.
  gate:
    needs: build
    uses: ./.github/workflows/ci.yml
    with:
      script: release

  # Each destination has a job of its own, so that a re-run repeats only the one that failed.
  architecture:
    name: image for ${{ matrix.architecture }}
    needs: gate
    strategy:
      matrix:
        include:
          - { architecture: amd64, runner: ubuntu-24.04 }
          - { architecture: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 50
    environment: release
    permissions:
      contents: read
      packages: write
    env:
      IMAGE: ${{ vars.IMAGE }}
      ARCHITECTURE: ${{ matrix.architecture }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/download-artifact@v8
        with:
          name: release
      - name: Kill a leader in a cluster of the archive's image
        run: .ci/image "triadmq-${GITHUB_REF_NAME#v}.tar.gz"
      - name: Build the image with its public name
        run: |
          version=${GITHUB_REF_NAME#v}
          tar -xzf "triadmq-$version.tar.gz"
          cd "triadmq-$version"
          docker build -f deploy/docker/Dockerfile -t "$IMAGE:$version-$ARCHITECTURE" \
            --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" .
      - name: Push the image
        env:
          REGISTRY_USER: ${{ vars.REGISTRY_USER || github.actor }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD || github.token }}
        run: |
          docker login "${IMAGE%%/*}" --username "$REGISTRY_USER" --password-stdin <<<"$REGISTRY_PASSWORD"
          docker push "$IMAGE:${GITHUB_REF_NAME#v}-$ARCHITECTURE"

  image:
    needs: architecture
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    environment: release
    permissions:
      packages: write
    steps:
      - name: Publish both architectures under one tag
        env:
          IMAGE: ${{ vars.IMAGE }}
          REGISTRY_USER: ${{ vars.REGISTRY_USER || github.actor }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD || github.token }}
        run: |
          tag=$IMAGE:${GITHUB_REF_NAME#v}
          docker login "${IMAGE%%/*}" --username "$REGISTRY_USER" --password-stdin <<<"$REGISTRY_PASSWORD"
          docker buildx imagetools create --tag "$tag" "$tag-amd64" "$tag-arm64"

  files:
    needs: image
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
      - name: Create the GitHub release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          gh release create "$GITHUB_REF_NAME" ./* --verify-tag --title "TriadMQ ${GITHUB_REF_NAME#v}" \
            --notes "See the [changelog]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/CHANGELOG.md)."

  # Maven Central never replaces a version, so a maintainer confirms the upload in the Central Portal.
  central:
    needs: image
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    environment: release
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
      - name: Upload the bundle, and wait for its validation
        env:
          CENTRAL_URL: ${{ vars.CENTRAL_URL }}
          CENTRAL_TOKEN: ${{ secrets.CENTRAL_TOKEN }}
        run: |
          post() { # path, options of curl...; writes the file "answer"
            : >answer
            curl --silent --show-error --fail-with-body --request POST --header @- --output answer "${@:2}" \
              "$CENTRAL_URL/api/v1/publisher/$1" <<<"Authorization: Bearer $CENTRAL_TOKEN" || { cat answer; exit 1; }
          }
          post "upload?publishingType=USER_MANAGED" --form "bundle=@triadmq-${GITHUB_REF_NAME#v}-central-bundle.zip"
          deployment=$(cat answer)
          while true; do
            sleep 10
            post "status?id=$deployment" --retry 5 --retry-all-errors --max-time 60
            state=$(jq --raw-output .deploymentState answer)
            echo "Deployment $deployment is $state."
            case $state in
              PENDING | VALIDATING) ;;
              VALIDATED | PUBLISHING | PUBLISHED) break ;;
              *)
                echo "::error::The Central Portal did not accept the bundle: $(jq --compact-output . answer)"
                exit 1
                ;;
            esac
          done

  site:
    needs: files
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    environment: github-pages
    permissions:
      pages: write
      id-token: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
      - run: mkdir site && tar -xzf triadmq-*-site.tar.gz -C site --strip-components=1
      - uses: actions/upload-pages-artifact@v5
        with:
          path: site
      - uses: actions/deploy-pages@v5
