# Each service mounts a parent of the image's volume /app/data.
x-base: &base { image: "localhost/nested:${TAG:-1}", restart: always }
services:
  named: { <<: *base, read_only: true, volumes: ["named:/app"] }
  folder: { <<: *base, volumes: ["${FOLDER:-./folder}:/app"] }
  reader: { <<: *base, volumes: ["named:/app:ro"] }
volumes:
  named:
