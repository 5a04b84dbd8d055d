#!/bin/sh
# Usage: admin-ui/format.sh [--check]
# Formats the UI's scripts with Prettier. With --check, it changes nothing, and fails if one is not formatted. Needs npm.
set -eu
cd "$(dirname "$0")"
exec npx --yes prettier@3.10.3 "${1:---write}" --log-level warn \
  'src/main/resources/ui/**/*.js' '!src/main/resources/ui/vendor' 'types/*.ts'
