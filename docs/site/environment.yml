# The programs that build the site. scripts/site.sh installs them again when this file changes.
dependencies:
  - python=3.14
  - mkdocs=1.6.1
  - mkdocs-material=9.7.6
  - markdown=3.11
  - pymdown-extensions=10.21
  - pygments=2.21.0
