version: 2
updates:
  - package-ecosystem: maven
    directories: ["/", "/examples/bookings", "/examples/invoices", "/examples/orders", "/tests/spring"]
    schedule:
      interval: weekly
    groups:
      libraries:
        update-types: [minor, patch]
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
