"""A small application: POST /postings sends an employee to another department, once for each number of the file."""

import json
import os
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import oracledb

TAKEN = 1  # ORA-00001: the file has this number already
ACCOUNT = {"user": os.environ["DATABASE_USER"], "password": Path(os.environ["DATABASE_PASSWORD_FILE"]).read_text()}
POOL = oracledb.create_pool(dsn=os.environ["DATABASE"], min=0, max=8, tcp_connect_timeout=1, **ACCOUNT)


class Application(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.answer(lambda cursor: cursor.execute("SELECT COUNT(*) FROM departments"))

    def do_POST(self) -> None:
        asked = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.answer(lambda cursor: post(cursor, **asked))

    def answer(self, work: Callable[[oracledb.Cursor], object]) -> None:
        """Handle a request. 503: certainly not done. 500: outcome unknown."""
        status = 503
        try:
            with POOL.acquire() as connection:
                connection.call_timeout = 1500
                with connection.cursor() as cursor:
                    work(cursor)
                    status = 500
                    connection.commit()
                    status = 200
        except oracledb.Error as error:
            print(error, flush=True)
        self.send_response(status)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, format: str, *args: object) -> None:
        """Suppress the access log."""


def post(cursor: oracledb.Cursor, employee: int, department: int, file_no: str) -> None:
    try:
        cursor.execute("INSERT INTO file_numbers (file_no) VALUES (:1)", [file_no])
    except oracledb.IntegrityError as error:
        if error.args[0].code != TAKEN:
            raise
        return
    cursor.execute("UPDATE employees SET department_id = :1 WHERE id = :2", [department, employee])
    cursor.execute(
        "INSERT INTO postings (id, employee_id, department_id, file_no) VALUES (postings_seq.NEXTVAL, :1, :2, :3)",
        [employee, department, file_no],
    )


ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Application).serve_forever()
