"""An SMTP server that requires STARTTLS and a login, and delivers to the Maildir ./mail. Run it with Debian's Python:
mail_server.py ADDRESS USER PASSWORD"""
import signal
import ssl
import sys
from pathlib import Path
from aiosmtpd.controller import Controller
from aiosmtpd.handlers import Mailbox

address, *account = sys.argv[1:]
tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
tls.load_cert_chain("public.crt", "private.key")
server = Controller(
    Mailbox(Path("mail")), hostname=address, port=587, ready_timeout=60, tls_context=tls, require_starttls=True,
    auth_required=True, auth_callback=lambda _, *login: [one.decode() for one in login] == account)
server.start()
signal.pause()
