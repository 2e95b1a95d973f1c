# dist/site/build runs MkDocs with this file. pages.py chooses the pages, renders them and makes the navigation.
site_name: Jangada
docs_dir: ../../docs
site_dir: ../target/site
use_directory_urls: false
strict: true
hooks:
  - pages.py
theme:
  name: material
  # The theme would fetch its fonts from Google.
  font: false
  palette:
    primary: teal
    accent: teal
  features:
    - navigation.tabs
    - navigation.top
    - search.highlight
extra_css:
  - dist/site/site.css
plugins:
  - search
