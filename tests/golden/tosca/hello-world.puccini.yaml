version: "1.0"
metadata:
  puccini:
    version: "1.0"
    scriptlets: {}
properties:
  tosca:
    description: ""
    metadata: {}
    inputs:
      greeting:
        $primitive: Hello, world
    outputs:
      url:
        $functionCall:
          name: tosca.function.concat
          arguments:
            - $primitive: http://
            - $functionCall:
                name: tosca.function.get_attribute
                arguments:
                  - $primitive: http
                  - $primitive: address
            - $primitive: ":"
            - $functionCall:
                name: tosca.function.text
                arguments:
                  - $functionCall:
                      name: tosca.function.get_attribute
                      arguments:
                        - $primitive: http
                        - $primitive: port
            - $primitive: /
vertexes:
  http:
    metadata:
      puccini:
        version: "1.0"
        kind: NodeTemplate
    properties:
      name: http
      description: ""
      metadata:
        khutulun.follows: instance
      types:
        org.khutulun:1.0::Port:
          description: ""
          metadata: {}
      directives: []
      properties:
        from:
          $primitive: 20000
        to:
          $primitive: 29999
        protocol:
          $primitive: tcp
      attributes:
        from:
          $primitive: 20000
        to:
          $primitive: 29999
        protocol:
          $primitive: tcp
      requirements: []
      capabilities:
        reservable:
          description: ""
          types:
            org.khutulun:1.0::Reservable:
              description: ""
              metadata: {}
          properties: {}
          attributes: {}
          minRelationshipCount: 0
          maxRelationshipCount: -1
      interfaces: {}
      artifacts: {}
    edgesOut: []
  site:
    metadata:
      puccini:
        version: "1.0"
        kind: NodeTemplate
    properties:
      name: site
      description: ""
      metadata:
        khutulun.follows: host
      types:
        org.khutulun:1.1::Directory:
          description: ""
          metadata: {}
        org.khutulun:1.0::Directory:
          description: ""
          metadata: {}
      directives: []
      properties:
        mode:
          $primitive: "750"
        content:
          $primitive: scratch
        keep:
          $primitive: false
      attributes:
        mode:
          $primitive: "750"
        content:
          $primitive: scratch
        keep:
          $primitive: false
      requirements: []
      capabilities:
        usable:
          description: ""
          types:
            org.khutulun:1.0::Usable:
              description: ""
              metadata: {}
          properties: {}
          attributes: {}
          minRelationshipCount: 0
          maxRelationshipCount: -1
      interfaces: {}
      artifacts: {}
    edgesOut: []
  web:
    metadata:
      puccini:
        version: "1.0"
        kind: NodeTemplate
    properties:
      name: web
      description: ""
      metadata: {}
      types:
        org.khutulun:1.1::Process:
          description: ""
          metadata: {}
        org.khutulun:1.0::Process:
          description: ""
          metadata: {}
        org.khutulun:1.0::Workload:
          description: ""
          metadata: {}
      directives: []
      properties:
        sandbox:
          $primitive: true
        command:
          $list:
            - $primitive: sh
            - $functionCall:
                name: tosca.function.get_artifact
                arguments:
                  - $primitive: web
                  - $primitive: serve
        environment:
          $map:
            - $key:
                $primitive: PORT
              $functionCall:
                name: tosca.function.text
                arguments:
                  - $functionCall:
                      name: tosca.function.get_attribute
                      arguments:
                        - $primitive: http
                        - $primitive: port
            - $key:
                $primitive: HTTP_PORT
              $functionCall:
                name: tosca.function.text
                arguments:
                  - $functionCall:
                      name: tosca.function.get_attribute
                      arguments:
                        - $primitive: http
                        - $primitive: port
            - $key:
                $primitive: SITE_DIR
              $functionCall:
                name: tosca.function.get_attribute
                arguments:
                  - $primitive: site
                  - $primitive: path
            - $key:
                $primitive: GREETING
              $primitive: Hello, world
        restart:
          $primitive: on-failure
        restart_delay:
          $primitive:
            $number: 1.0
            $unit: s
            $string: 1.0 s
        stop_timeout:
          $primitive:
            $number: 10.0
            $unit: s
            $string: 10.0 s
        exclusive:
          $primitive: false
      attributes:
        sandbox:
          $primitive: true
        command:
          $list:
            - $primitive: sh
            - $functionCall:
                name: tosca.function.get_artifact
                arguments:
                  - $primitive: web
                  - $primitive: serve
        environment:
          $map:
            - $key:
                $primitive: PORT
              $functionCall:
                name: tosca.function.text
                arguments:
                  - $functionCall:
                      name: tosca.function.get_attribute
                      arguments:
                        - $primitive: http
                        - $primitive: port
            - $key:
                $primitive: HTTP_PORT
              $functionCall:
                name: tosca.function.text
                arguments:
                  - $functionCall:
                      name: tosca.function.get_attribute
                      arguments:
                        - $primitive: http
                        - $primitive: port
            - $key:
                $primitive: SITE_DIR
              $functionCall:
                name: tosca.function.get_attribute
                arguments:
                  - $primitive: site
                  - $primitive: path
            - $key:
                $primitive: GREETING
              $primitive: Hello, world
        restart:
          $primitive: on-failure
        restart_delay:
          $primitive:
            $number: 1.0
            $unit: s
            $string: 1.0 s
        stop_timeout:
          $primitive:
            $number: 10.0
            $unit: s
            $string: 10.0 s
        exclusive:
          $primitive: false
      requirements:
        - name: port
          nodeTemplateName: http
          capabilityName: reservable
          relationship:
            description: ""
            types:
              org.khutulun:1.0::Reserves:
                description: ""
                metadata: {}
              org.khutulun:1.0::Dependency:
                description: ""
                metadata: {}
            properties: {}
            attributes: {}
            interfaces: {}
        - name: directory
          nodeTemplateName: site
          capabilityName: usable
          relationship:
            description: ""
            types:
              org.khutulun:1.0::Uses:
                description: ""
                metadata: {}
              org.khutulun:1.0::Dependency:
                description: ""
                metadata: {}
            properties: {}
            attributes: {}
            interfaces: {}
      capabilities:
        feature:
          description: ""
          types:
            org.khutulun:1.0::Feature:
              description: ""
              metadata: {}
          properties: {}
          attributes: {}
          minRelationshipCount: 0
          maxRelationshipCount: -1
        connectable:
          description: ""
          types:
            org.khutulun:1.0::Connectable:
              description: ""
              metadata: {}
            org.khutulun:1.0::Feature:
              description: ""
              metadata: {}
          properties: {}
          attributes: {}
          minRelationshipCount: 0
          maxRelationshipCount: -1
      interfaces: {}
      artifacts:
        serve:
          description: ""
          types:
            org.khutulun:1.0::Script:
              description: ""
              metadata: {}
            org.khutulun:1.0::File:
              description: ""
              metadata: {}
          properties: {}
          filename: serve.sh
          sourceURL: serve.sh
    edgesOut:
      - metadata:
          puccini:
            version: "1.0"
            kind: Relationship
        properties:
          name: port
          capability: reservable
          description: ""
          types:
            org.khutulun:1.0::Reserves:
              description: ""
              metadata: {}
            org.khutulun:1.0::Dependency:
              description: ""
              metadata: {}
          properties: {}
          attributes: {}
          interfaces: {}
        targetID: http
      - metadata:
          puccini:
            version: "1.0"
            kind: Relationship
        properties:
          name: directory
          capability: usable
          description: ""
          types:
            org.khutulun:1.0::Uses:
              description: ""
              metadata: {}
            org.khutulun:1.0::Dependency:
              description: ""
              metadata: {}
          properties: {}
          attributes: {}
          interfaces: {}
        targetID: site
  visitor:
    metadata:
      puccini:
        version: "1.0"
        kind: NodeTemplate
    properties:
      name: visitor
      description: ""
      metadata: {}
      types:
        org.khutulun:1.1::Process:
          description: ""
          metadata: {}
        org.khutulun:1.0::Process:
          description: ""
          metadata: {}
        org.khutulun:1.0::Workload:
          description: ""
          metadata: {}
      directives: []
      properties:
        sandbox:
          $primitive: true
        command:
          $list:
            - $primitive: sh
            - $functionCall:
                name: tosca.function.get_artifact
                arguments:
                  - $primitive: visitor
                  - $primitive: visit
        environment:
          $map:
            - $key:
                $primitive: WEB_HOST
              $functionCall:
                name: tosca.function.get_attribute
                arguments:
                  - $primitive: visitor
                  - $primitive: RELATIONSHIP
                  - $primitive: connection
                  - $primitive: 0
                  - $primitive: address
            - $key:
                $primitive: WEB_PORT
              $functionCall:
                name: tosca.function.text
                arguments:
                  - $functionCall:
                      name: tosca.function.get_attribute
                      arguments:
                        - $primitive: visitor
                        - $primitive: RELATIONSHIP
                        - $primitive: connection
                        - $primitive: 0
                        - $primitive: port
            - $key:
                $primitive: WEB_ENDPOINT
              $functionCall:
                name: tosca.function.get_attribute
                arguments:
                  - $primitive: visitor
                  - $primitive: RELATIONSHIP
                  - $primitive: connection
                  - $primitive: 0
                  - $primitive: endpoints
                  - $primitive: 0
        restart:
          $primitive: on-failure
        restart_delay:
          $primitive:
            $number: 1.0
            $unit: s
            $string: 1.0 s
        stop_timeout:
          $primitive:
            $number: 10.0
            $unit: s
            $string: 10.0 s
        exclusive:
          $primitive: false
      attributes:
        sandbox:
          $primitive: true
        command:
          $list:
            - $primitive: sh
            - $functionCall:
                name: tosca.function.get_artifact
                arguments:
                  - $primitive: visitor
                  - $primitive: visit
        environment:
          $map:
            - $key:
                $primitive: WEB_HOST
              $functionCall:
                name: tosca.function.get_attribute
                arguments:
                  - $primitive: visitor
                  - $primitive: RELATIONSHIP
                  - $primitive: connection
                  - $primitive: 0
                  - $primitive: address
            - $key:
                $primitive: WEB_PORT
              $functionCall:
                name: tosca.function.text
                arguments:
                  - $functionCall:
                      name: tosca.function.get_attribute
                      arguments:
                        - $primitive: visitor
                        - $primitive: RELATIONSHIP
                        - $primitive: connection
                        - $primitive: 0
                        - $primitive: port
            - $key:
                $primitive: WEB_ENDPOINT
              $functionCall:
                name: tosca.function.get_attribute
                arguments:
                  - $primitive: visitor
                  - $primitive: RELATIONSHIP
                  - $primitive: connection
                  - $primitive: 0
                  - $primitive: endpoints
                  - $primitive: 0
        restart:
          $primitive: on-failure
        restart_delay:
          $primitive:
            $number: 1.0
            $unit: s
            $string: 1.0 s
        stop_timeout:
          $primitive:
            $number: 10.0
            $unit: s
            $string: 10.0 s
        exclusive:
          $primitive: false
      requirements:
        - name: connection
          nodeTemplateName: web
          capabilityName: connectable
          relationship:
            description: ""
            types:
              org.khutulun:1.0::Connection:
                description: ""
                metadata: {}
              org.khutulun:1.0::Dependency:
                description: ""
                metadata: {}
            properties: {}
            attributes: {}
            interfaces: {}
      capabilities:
        feature:
          description: ""
          types:
            org.khutulun:1.0::Feature:
              description: ""
              metadata: {}
          properties: {}
          attributes: {}
          minRelationshipCount: 0
          maxRelationshipCount: -1
        connectable:
          description: ""
          types:
            org.khutulun:1.0::Connectable:
              description: ""
              metadata: {}
            org.khutulun:1.0::Feature:
              description: ""
              metadata: {}
          properties: {}
          attributes: {}
          minRelationshipCount: 0
          maxRelationshipCount: -1
      interfaces: {}
      artifacts:
        visit:
          description: ""
          types:
            org.khutulun:1.0::Script:
              description: ""
              metadata: {}
            org.khutulun:1.0::File:
              description: ""
              metadata: {}
          properties: {}
          filename: visit.sh
          sourceURL: visit.sh
    edgesOut:
      - metadata:
          puccini:
            version: "1.0"
            kind: Relationship
        properties:
          name: connection
          capability: connectable
          description: ""
          types:
            org.khutulun:1.0::Connection:
              description: ""
              metadata: {}
            org.khutulun:1.0::Dependency:
              description: ""
              metadata: {}
          properties: {}
          attributes: {}
          interfaces: {}
        targetID: web
  policy:web-answers:
    metadata:
      puccini:
        version: "1.0"
        kind: Policy
    properties:
      name: web-answers
      metadata: {}
      description: ""
      types:
        org.khutulun:1.0::HealthCheck:
          description: ""
          metadata: {}
      properties:
        port:
          $primitive: http
        path:
          $primitive: /
        interval:
          $primitive:
            $number: 5.0
            $unit: s
            $string: 5.0 s
        timeout:
          $primitive:
            $number: 2.0
            $unit: s
            $string: 2.0 s
        start:
          $primitive:
            $number: 60.0
            $unit: s
            $string: 60.0 s
    edgesOut:
      - metadata:
          puccini:
            version: "1.0"
            kind: NodeTemplateTarget
        properties: {}
        targetID: web
