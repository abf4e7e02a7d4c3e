version: 2
updates:
  - package-ecosystem: maven
    directories: ["/", "/examples/invoices"]
    schedule:
      interval: weekly
    groups:
      libraries:
        update-types: [minor, patch]
    ignore:
      # Later releases do not run on JDK 17.
      - dependency-name: com.google.errorprone:error_prone_core
        versions: ["[2.43,)"]
  - package-ecosystem: npm
    directory: /lint
    schedule:
      interval: monthly
    groups:
      linters:
        patterns: ["*"]
  - package-ecosystem: npm
    directory: /docs/site
    schedule:
      interval: monthly
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
