"""An application for servers behind a balancer: it has no sessions, and no request waits for another's connection."""

import json
import os
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from queue import Empty, LifoQueue

import oracledb

ACCOUNT = {"user": os.environ["DATABASE_USER"], "password": Path(os.environ["DATABASE_PASSWORD_FILE"]).read_text()}
# The UPDATE comes first: its lock keeps two postings of one employee in order.
UPDATE = "UPDATE employees SET department_id = :department WHERE id = :employee"
INSERT = """INSERT INTO postings (id, employee_id, department_id, file_no)
  VALUES (postings_seq.NEXTVAL, :employee, :department, :file_no)"""
IDLE: LifoQueue[oracledb.Connection] = LifoQueue()


class Application(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.answer(200)

    def do_POST(self) -> None:
        """Store a posting. 503: certainly not done. 500: outcome unknown."""
        posting = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        status = 503
        try:
            connection = take_connection()
            connection.cursor().execute(UPDATE, department=posting["department"], employee=posting["employee"])
            connection.cursor().execute(INSERT, posting)
            status = 500
            connection.commit()
            status = 200
            IDLE.put(connection)
        except oracledb.Error as error:
            print(error, flush=True)
        self.answer(status)

    def answer(self, status: int) -> None:
        self.send_response(status)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, format: str, *args: object) -> None:
        """Suppress the access log."""


def take_connection() -> oracledb.Connection:
    with suppress(Empty):
        return IDLE.get_nowait()
    connection = oracledb.connect(dsn=os.environ["DATABASE"], tcp_connect_timeout=1, **ACCOUNT)
    connection.call_timeout = 1500
    return connection


ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Application).serve_forever()
