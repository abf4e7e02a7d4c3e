# scripts/site.sh builds the site. pages.py collects its pages, and takes the navigation from docs/README.md.
site_name: Starling
copyright: Apache License 2.0
docs_dir: ../../target/site-sources
site_dir: ../../target/site
strict: true
hooks: [pages.py]

validation:
  nav:
    # Examples and manifests are reached by links. pages.py checks that the index has all of docs.
    omitted_files: ignore
  links:
    absolute_links: warn
    anchors: warn
    unrecognized_links: warn

theme:
  name: material
  font: false
  icon:
    logo: material/bird
  features:
    - content.code.copy
    - navigation.footer
    - navigation.sections
    - navigation.tabs
    - search.highlight
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      toggle: { icon: material/weather-night, name: Use dark colors }
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      toggle: { icon: material/weather-sunny, name: Use light colors }

extra_css: [assets/manual.css]
extra_javascript: [assets/search.js]
extra:
  # Lets the search work when the site is opened as files.
  polyfills: [assets/iframe-worker.js]

plugins:
  - offline
  - search:
      # Finds a method inside a call, such as whileCommander in topology().whileCommander(term).
      # A single hyphen does not separate, so the name of an option or a problem is one word; see also pages.py.
      separator: '(?:[\s,:;=\[\]()"/.]|--)+'

markdown_extensions:
  - toc:
      permalink: true
      # The anchors that GitHub gives to headings.
      slugify: !!python/object/apply:pymdownx.slugs.slugify { kwds: { case: lower } }
  - pymdownx.highlight
  - pymdownx.superfences:
      custom_fences:
        - name: mermaid
          class: mermaid
          format: !!python/name:pymdownx.superfences.fence_code_format
