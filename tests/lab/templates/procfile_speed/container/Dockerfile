FROM localhost/node
WORKDIR /app
COPY package.json package-lock.json ./
RUN ["npm", "ci"]
COPY . .
CMD ["node", "server.cjs"]
