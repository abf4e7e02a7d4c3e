# A configuration of Prometheus for one swarm. The files that it names are in its folder.
global:
  scrape_interval: 15s
rule_files:
  - alerts.yaml
scrape_configs:
  - job_name: fleet
    # For the bases of a large fleet, leave out the eleven series of each leaf:
    # params: {leaves: ["false"]}
    authorization:
      # The token of --http-read-token.
      credentials_file: starling-token
    static_configs:
      - targets: ["10.0.0.5:4040", "10.0.0.6:4040", "10.0.0.7:4040"]
