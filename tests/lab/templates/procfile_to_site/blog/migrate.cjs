// Stands for a migration, which needs the dependencies too.
console.log("migrated with", require("express").name);
