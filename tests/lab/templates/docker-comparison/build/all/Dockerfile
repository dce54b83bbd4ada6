ARG VERSION=1
FROM base:${VERSION} AS parent
ONBUILD RUN mkdir /out && echo triggered > /out/onbuild

FROM base:1 AS unused
RUN false

FROM parent AS final
MAINTAINER The Khutulun authors
LABEL org.example.name="a b"
ARG GIVEN
ARG TARGETOS
ENV FROM_ARG=${GIVEN} FALLBACK=${UNSET:-fallback}
WORKDIR /out
COPY tree tree
COPY --chown=writer --chmod=640 tree/shared owned/file
COPY --from=parent /version .
ADD archive.tgz unpacked/
SHELL ["/bin/sh", "-o", "pipefail", "-c"]
RUN --mount=type=secret,id=npm --mount=type=cache,target=/cache \
  false | true; echo $? > pipefail; wc -c < /run/secrets/npm > secret; echo "$GIVEN $TARGETOS $(umask)" > arguments
RUN --mount=type=bind,source=mounted,target=/source cat /source > mounted; ls /run/secrets/npm /cache > leftovers || true
VOLUME /out/volume
RUN mkdir -p volume && echo late > volume/file
USER writer
WORKDIR /out/work
USER 0:0
EXPOSE 80 53/udp
HEALTHCHECK --interval=1m --timeout=3s --retries=2 CMD true
STOPSIGNAL SIGUSR1
ENTRYPOINT ["env"]
CMD web

FROM final
RUN false
