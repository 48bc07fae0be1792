#!/usr/bin/env bash
# Checks one day of orders below the current directory, converts it to Parquet and writes its report.
set -euo pipefail

mangonel=${MANGONEL:-$(dirname "$0")/../../mangonel}
day=${1:-$(date -d yesterday +%F 2>/dev/null || date -v-1d +%F)}

# The day becomes part of SQL and of paths.
if [[ ! $day =~ ^[0-9]{4}-[0-9]{2}-[0-9]{2}$ ]]; then
  echo "usage: $0 [YYYY-MM-DD]" >&2
  exit 2
fi

mkdir -p orders reports

# The first statement that fails ends the run with exit code 1.
"$mangonel" sql --timeout 1h --retry-ms 300000 -f - >/dev/null <<SQL
CREATE TEMP VIEW incoming AS
FROM read_csv('incoming/$day/*.csv', header = true,
              columns = {id: 'BIGINT', country: 'VARCHAR', amount: 'DECIMAL(12, 2)'});

SELECT error('there are no orders') FROM incoming HAVING count(*) = 0;
SELECT error('an order lacks a value') FROM incoming WHERE id IS NULL OR country IS NULL OR amount IS NULL;
SELECT error('order ' || id || ' appears more than once') FROM incoming GROUP BY id HAVING count(*) > 1;

COPY (SELECT DATE '$day' AS day, * FROM incoming) TO 'orders/$day.parquet' (COMPRESSION zstd);

COPY (SELECT country, count(*) AS orders, sum(amount) AS revenue
      FROM 'orders/$day.parquet' GROUP BY country ORDER BY revenue DESC) TO 'reports/$day.csv';
SQL

echo "Wrote orders/$day.parquet and reports/$day.csv."
