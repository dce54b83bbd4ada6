tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  inputs:
    site: { type: string, description: The site's host name }
  node_templates:
    # In a confined namespace, remove the packages: the hosts must already have them
    bundler:
      type: Package
      properties: { names: { debian: ruby-bundler, fedora: rubygem-bundler } }
    headers: { type: Package, properties: { names: { debian: ruby-dev, fedora: ruby-devel } } }
    compiler: { type: Package, properties: { names: { debian: build-essential, fedora: gcc-c++ } } }
    http: { type: Port, properties: { sites: [{ $get_input: site }] } }
    web:
      type: Process
      properties: { command: [bundle, exec, puma], environment: { RACK_ENV: production } }
      artifacts:
        source:
          type: SourceFolder
          file: shop
          properties:
            install: |
              bundle config set --local deployment true
              bundle config set --local without development:test
              bundle install
            install_inputs: [Gemfile, Gemfile.lock]
            packages: [bundler, headers, compiler]
      requirements: [{ port: http }]
  policies:
    - health: { type: HealthCheck, targets: [web], properties: { port: http } }
