"""Stands for a migration. The driver has a compiled extension, which must load from the built folder."""

import psycopg

print("migrated with", psycopg.pq.__impl__)
