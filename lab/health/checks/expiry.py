"""Checks of certificates, accounts and the BMC: do they work now, and for another month?"""

import base64
import json
import re
import ssl
from contextlib import closing
from datetime import UTC, date, datetime, timedelta
from http import HTTPStatus
from http.client import HTTPException, HTTPSConnection
from typing import Any, cast
from urllib.parse import urlsplit

from lab.core.errors import BadInput
from lab.core.problems import Code
from lab.core.text import _
from lab.health.check import RUNNING, Check, Problems, require_inventory_value, run_part
from lab.health.refusals import raise_if_password_rejected_before, record_rejected_password
from lab.health.server import HealthCheckTarget
from lab.plan.procedure import Procedure

MONTH = timedelta(days=31)
AGEING = {"Password": _("the password of {}"), "Account": _("the account {}")}


def report_if_expired_or_expiring(item_name: str, day: date) -> Problems:
    """Yield a problem if the expiry date `day` has been reached, or is at most 31 days away."""
    if day <= date.today():
        yield Code.EXPIRED(item_name)
    elif day <= date.today() + MONTH:
        yield Code.EXPIRING(item_name, day)


@Check(name="certificates")
def check_certificate_expiry(server: HealthCheckTarget) -> Problems:
    """Check that no certificate listed in the inventory has expired or expires within a month."""
    for path in server.described.certificates:
        end = server.read_command_output("openssl x509 -noout -enddate -in %s", path).partition("=")[2]
        yield from report_if_expired_or_expiring(_("the certificate {}").format(path), _parse_openssl_date(end))


@Check(name="accounts")
def check_os_account_expiry(server: HealthCheckTarget, procedure: Procedure) -> Problems:
    """Check that the OS accounts used by the runbook and the health checks can log on and do not expire soon."""
    for name in sorted(
        {
            server.read_command_output("id -un"),
            *(manual.user for manual in server.list_runbook_commands(procedure) if manual.run),
        }
    ):
        if not (entry := server.run("getent passwd %s", name).stdout.strip()):
            yield Code.ACCOUNT_MISSING(name)
        elif entry.endswith(("/nologin", "/false")):
            yield Code.NO_SHELL(name)
        elif server.run("getent -s files passwd %s", name).rc:  # `chage` knows only local accounts
            yield Code.EXPIRY_NOT_READ(name)
        else:
            yield from run_part(_check_account_ageing(server, name))


def _check_account_ageing(server: HealthCheckTarget, name: str) -> Problems:
    ageing = server.read_command_output("chage -l %s", name, root=True)
    ageing = ageing.replace("password must be changed", "Jan 01, 1970")
    for what, day in re.findall(r"^(Password|Account) expires\s*: (\w+ \d+, \d+)", ageing, re.MULTILINE):
        yield from report_if_expired_or_expiring(AGEING[what].format(name), datetime.strptime(day, "%b %d, %Y").date())


@Check((*RUNNING, "spares"), name="bmc")
def check_bmc_access_and_certificate(server: HealthCheckTarget, procedure: Procedure) -> Problems:
    """Check that the server's BMC reports the power state, and that its certificate does not expire soon.

    The password is sent only after the certificate has been verified.
    """
    needed = any(manual.power for manual in server.list_runbook_commands(procedure))
    if needed or server.described.bmc:
        require_inventory_value(server.described.bmc, "bmc")
        problems = server.compute_once("bmc", lambda: list(_find_bmc_access_and_cert_problems(server)))
        yield from (problem for problem in problems if needed or problem.code is Code.EXPIRING)


def _find_bmc_access_and_cert_problems(server: HealthCheckTarget) -> Problems:
    description, url = server.described, urlsplit(server.described.bmc)
    account = f"{description.bmc_user}@{url.netloc}", description.bmc_password_file
    try:
        raise_if_password_rejected_before(*account)
        token = base64.b64encode(
            f"{description.bmc_user}:{description.read_password('bmc', description.bmc_password_file)}".encode()
        ).decode()
        trust = ssl.create_default_context(cafile=description.bmc_authority)
        with closing(HTTPSConnection(url.netloc, timeout=server.timeout_s, context=trust)) as connection:
            connection.request("GET", url.path, headers={"Authorization": f"Basic {token}"})
            end = _parse_openssl_date(cast(Any, connection.sock).getpeercert()["notAfter"])
            yield from report_if_expired_or_expiring(_("the BMC's certificate"), end)
            response = connection.getresponse()
            if response.status in (HTTPStatus.UNAUTHORIZED, HTTPStatus.FORBIDDEN):
                record_rejected_password(*account)
                yield Code.BMC_REFUSES()
            elif response.status != HTTPStatus.OK or "PowerState" not in json.load(response):
                yield Code.BMC_UNREACHABLE(_("HTTP {}, no power state").format(response.status))
    except FileNotFoundError:
        yield Code.BMC_UNREACHABLE(Code.PATH_MISSING(description.bmc_authority).text)
    except (OSError, HTTPException, ValueError, BadInput) as error:
        yield Code.BMC_UNREACHABLE(error)


def _parse_openssl_date(text: str) -> date:
    return datetime.fromtimestamp(ssl.cert_time_to_seconds(text), UTC).date()
