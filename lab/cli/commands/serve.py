"""`lab serve`."""

import ipaddress
import socket

import click
import uvicorn

from lab.cli.bilingual import option
from lab.cli.options import Options, add_common_options
from lab.core.errors import MachineNotReady
from lab.core.settings import listen_address, make_state_folder
from lab.core.text import _
from lab.provision.hospital import SiteReplica
from lab.training.console.app import ConsoleAccessTokens, make_app
from lab.training.console.view import CachedLabStatusView
from lab.training.tls import ensure_certificate, read_fingerprint


@click.command(
    help=_(
        "Show the hospital in a browser, until Ctrl-C.\n\n"
        "Two addresses are printed: the training room's screen, and the "
        "instructor's page for all labs of this machine."
    ),
    epilog="Example: lab serve --port 8900",
)
@option("--port", type=click.IntRange(0, 65535), default=8900, show_default=True, help=_("0: any that is free."))
@option(
    "--host",
    default="127.0.0.1",
    show_default=True,
    help=_("Address to listen on, for a training room. Beyond loopback, the pages use HTTPS."),
)
@add_common_options("lang", "json")
def command(options: Options, port: int, host: str) -> None:
    """Serve the web console until interrupted."""
    settings = options.load_saved_lab_settings()
    view, tokens = CachedLabStatusView(SiteReplica(settings)), ConsoleAccessTokens()
    family = socket.AF_INET6 if ":" in listen_address(host) else socket.AF_INET
    with socket.socket(family) as listener:
        listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            listener.bind((listen_address(host), port))
        except OSError as error:
            raise MachineNotReady(
                _("The console cannot use {}:{}").format(host, port), where=str(error), todo=_("Use --port")
            ) from None
        bound_address, bound_port = listener.getsockname()[:2]
        certificate = None
        if not ipaddress.ip_address(bound_address).is_loopback:
            make_state_folder(settings.state)
            certificate = ensure_certificate(settings.state, "lab-console", host)
        base = f"{'https' if certificate else 'http'}://{f'[{host}]' if ':' in host else host}:{bound_port}/?"
        base += "lang=zh&" if options.language == "zh" else ""
        addresses = {"console": f"{base}token={tokens.viewer}", "instructor": f"{base}token={tokens.instructor}"}
        text = _("screen      {}\ninstructor  {}").format(*addresses.values())
        if certificate:
            addresses["fingerprint"] = read_fingerprint(certificate)
            hint = _("If the browser warns, go on only if the certificate's SHA-256 fingerprint is\n{}")
            text += "\n" + hint.format(addresses["fingerprint"])
        options.print_json_or_text(addresses, text)
        names = ["*"] if host in ("0.0.0.0", "::") else [host.strip("[]"), "localhost", "127.0.0.1"]
        config = uvicorn.Config(make_app(view, tokens, names), ssl_certfile=certificate, log_level="warning")
        uvicorn.Server(config).run(sockets=[listener])
