# A node in a container. BASE is any image with the ASP.NET Core 11 runtime and apt-get; SDK builds the program, NODE
# (26 or later) the dashboard and the JavaScript runtime.
ARG NODE=docker.io/library/node:26
ARG SDK=mcr.microsoft.com/dotnet/sdk:11.0
ARG BASE=mcr.microsoft.com/dotnet/aspnet:11.0

FROM ${NODE} AS dashboard
WORKDIR /ui
COPY src/Host/ui .
RUN npm ci --no-audit --no-fund && npm run build

FROM ${NODE} AS javascript
WORKDIR /js
COPY src/Sandbox/js .
RUN npm ci --ignore-scripts --no-audit --no-fund && npm run build

FROM ${SDK} AS build
WORKDIR /source
COPY . .
COPY --from=dashboard /ui/dist src/Host/ui/dist
COPY --from=javascript /js/dist src/Sandbox/js/dist
# Analyzers judge the source where it is written.
RUN dotnet publish src/Cli -c Release -o /app --nologo -p:RunAnalyzers=false -p:GenerateDocumentationFile=false

FROM ${BASE}
# Further packages, such as the runtimes of process apps.
ARG PACKAGES=
RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends ca-certificates libgmp10 tzdata curl ${PACKAGES} \
 && rm -rf /var/lib/apt/lists/* \
 && useradd --uid 10001 --user-group --create-home quil \
 && install -d -m 700 -o quil -g quil /var/lib/quil /data
COPY --from=build /app /app
COPY hocon /etc/quil
COPY eng/container-init.sh /usr/local/bin/quil-init
RUN printf '#!/bin/sh\nexec dotnet /app/quil.dll "$@"\n' > /usr/local/bin/quil && chmod 755 /usr/local/bin/quil
ENV QUIL_HOME=/var/lib/quil QUIL_CODE_CACHE=/home/quil/code-cache
USER 10001
VOLUME /var/lib/quil
EXPOSE 8336 8600 8601 8602 8606
ENTRYPOINT ["quil"]
CMD ["run"]
