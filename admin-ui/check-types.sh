#!/usr/bin/env bash
# Usage: admin-ui/check-types.sh [--built]
# Checks the types that the UI's modules have in their comments. Needs npm; the build does not run it.
#
# The types of responses are generated in each run from the gateway's OpenAPI document, so the gateway is compiled first.
# With --built, the build of "mvn verify" is used.
. "$(dirname "$0")/../system-test/scripts/common.sh"
[ "$build" = target ] || system-test/scripts/compile-changes system-test

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
java -cp "deploy/$build/dist/lib/*" admin-ui/types/PrintApiDocument.java >"$work/openapi.json"
cp -R admin-ui/src/main/resources/ui admin-ui/types admin-ui/editor/package*.json "$work"
rm -r "$work/ui/vendor"
mkdir -p "$work/ui/vendor/editor"
cp admin-ui/editor/editor.js "$work/ui/vendor/editor"

cd "$work"
# openapi-typescript needs TypeScript 5.
npm install --silent --no-audit --no-fund typescript@5.9.3 openapi-typescript@7.13.0 lit@3.3.3 uplot@1.6.32
node_modules/.bin/openapi-typescript openapi.json --output types/openapi.ts
# The vendored modules have no types; their packages do.
sed -i -E "s#'\\.+/vendor/(lit|uplot)/(index|uplot).js'#'\\1'#; s#'\\.+/vendor/lit-html/directives/#'lit/directives/#" ui/*.js ui/*/*.js
node_modules/.bin/tsc --noEmit --allowJs --checkJs --strict --skipLibCheck --target es2023 \
  --lib es2023,dom,dom.iterable,dom.asynciterable --moduleResolution bundler --module esnext types/api.ts ui/*.js ui/*/*.js
