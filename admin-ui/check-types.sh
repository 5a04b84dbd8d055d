#!/bin/sh
# Checks the types that the UI's modules have in their comments. Needs npm; the build does not run it.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp -R "$here"/src/main/resources/ui/. "$work"
rm -r "$work/vendor"
cp "$here"/editor/package*.json "$work"
mkdir -p "$work/vendor/editor"
cp "$here/editor/editor.js" "$work/vendor/editor"
cd "$work"
npm install --silent --no-audit --no-fund typescript@5.9.3 lit@3.3.3 uplot@1.6.32
# The vendored modules have no types; their packages do.
sed -i -E "s#'\\.+/vendor/(lit|uplot)/(index|uplot).js'#'\\1'#; s#'\\.+/vendor/lit-html/directives/#'lit/directives/#" ./*.js ./*/*.js
exec node_modules/.bin/tsc --noEmit --allowJs --checkJs --strict --skipLibCheck --target es2023 \
  --lib es2023,dom,dom.iterable,dom.asynciterable --moduleResolution bundler --module esnext app.js
