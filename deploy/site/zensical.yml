# generate.py adds the sidebar, and copies this file beside the pages.
site_name: Quorate manual
docs_dir: pages
site_dir: html
use_directory_urls: false
validation:
  invalid_links: true
  invalid_link_anchors: true
theme:
  custom_dir: theme
  font: false
  logo: assets/icon.svg
  favicon: assets/icon.svg
  features: [content.code.copy, navigation.footer, navigation.sections, toc.follow]
  # There is no switch, because a sandboxed page can't store the choice.
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default}
    - {media: "(prefers-color-scheme: dark)", scheme: slate}
extra_css: [assets/manual.css]
extra:
  generator: false
  polyfills: [assets/sandbox.js]
# What GitHub renders too, and attr_list for the anchors of repeated headings.
markdown_extensions:
  - attr_list
  - tables: {use_align_attribute: true}
  - sane_lists
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
