// Serves the text that src/index.html had at the start.
const { readFileSync } = require("node:fs");
const process = require("node:process");
const express = require("express");

const text = readFileSync("src/index.html", "utf8").trim();
const server = express()
  .get("/", (_, response) => response.send(`${text}\n`))
  .get("/process", (_, response) => response.send(`${text} ${process.pid}\n`))
  .listen(process.env.PORT);
process.on("SIGTERM", () => server.close());
