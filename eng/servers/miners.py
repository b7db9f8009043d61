"""The path of the manual from a founded network to a payment from a restored wallet."""
import re
from pathlib import Path
from typing import Any

from drill import Drill, find
from founders import FIRST, URL, Founders, blocks_of, read_json
from machines import Server
from network import require, say, wait_for

UNITS = 8_000_000_000

# A miner joins with these three commands.
(HOLDER_INIT, HOLDER_RUN), (HOLDER_STATUS,) = blocks_of("operations/mining.md", "Join")
(CUSTOMER_UP,), (RENT, CODE, ACCOUNT_STATUS), STORE = blocks_of("operations/market.md", "Rent storage")
(WALLET_NEW, WALLET_ADDRESS), = blocks_of("operations/wallet.md", "Create a wallet")
(BALANCE, SEND, HISTORY), = blocks_of("operations/wallet.md", "Receive and send")
(RESTORE,), = blocks_of("operations/wallet.md", "Restore a wallet")


def on_market(line: str, file: str = URL) -> str:
    return re.sub(r"\S*market\.json", file, line)


def units_of(wallet: Server) -> int:
    return int(wait_for("a balance", lambda: read_json(wallet, BALANCE))["units"])


def new_wallet(founders: Drill) -> tuple[Server, str, str]:
    """Its computer, its address, and its words as they were printed."""
    computer = founders.new_stranger()
    words = " ".join(re.findall(r"\b\d\d?\. +([a-z]+)", computer.run(on_market(WALLET_NEW))))
    return computer, computer.run(WALLET_ADDRESS).strip(), words


class Miner:
    def __init__(self, founders: Drill, options: str = "", file: str = URL) -> None:
        self.computer = founders.new_stranger()
        self.computer.run(f"{on_market(HOLDER_INIT, file).replace('2TiB', '64GiB')} {options}")
        self.process = self.computer.start(f"{HOLDER_RUN} >holder.log 2>&1")

    def wait_until(self, what: str, field: str) -> dict[str, Any]:
        """Returns its view of the market, once that has a positive amount in the field."""
        def look() -> dict[str, Any]:
            require(self.process.poll() is None, f"the holder has ended; see {self.computer.folder}/holder.log")
            market = read_json(self.computer, HOLDER_STATUS).get("market") or {}
            return market if int(market.get(field, 0)) > 0 else {}
        market = wait_for(what, look)
        self.computer.run(HOLDER_STATUS)
        return market


def store_data(founders: Drill, file: str = URL, miner: Miner | None = None) -> Server:
    """The miner gives the customer its first coins, or else a founder."""
    customer = founders.new_stranger()
    customer.start(f"{CUSTOMER_UP} >up.log 2>&1")
    wait_for("the customer's node", lambda: bool(read_json(customer, "quil status").get("final")))
    customer.run(on_market(RENT, file))
    customer.run(CODE.replace("10/30", "1/2"))
    address = find(r"\bquil1\w{58,}", customer.run(ACCOUNT_STATUS))
    if miner:
        look = miner.wait_until
        wait_for("the miner's coins", lambda: int(look("its pay", "ticketUnits")["availableUnits"]) > UNITS)
    else:
        founders.first.run("quil token claim --wait")
    (miner.computer if miner else founders.first).run(f"quil token transfer {address} 0.25 --wait --yes")
    customer.run("head -c 3000000 /dev/urandom >report.pdf")
    for line in STORE:
        customer.run(line)
    return customer


def mine_and_pay(work: Path) -> None:
    founders = Founders(work, FIRST[1].replace("mainnet", "devnet --fair-launch"))
    founders.found()
    founders.open_market()

    lost, address, words = new_wallet(founders)
    lost.destroy()
    miner, other = Miner(founders, f"--pay-to {address}"), Miner(founders)
    for one in (miner, other):
        market = one.wait_until("the bond", "bondUnits")
        require(int(market["fundedUnits"]) == 0, "a miner has received coins")

    customer = store_data(founders, miner=other)
    customer.run("quil fs cat docs/report.pdf | cmp - report.pdf")
    market = miner.wait_until("the rent", "rentUnits")
    require(sum(deal["storedBytes"] for deal in market["deals"]) > 3_000_000, "the miner lacks the data")

    restored = founders.new_stranger()
    restored.run(on_market(RESTORE), typed=words)
    require(restored.run(WALLET_ADDRESS).strip() == address, "the words give another address")
    earned = int(market["ticketUnits"]) - int(market["bondUnits"]) + int(market["rentUnits"])
    wait_for("the rent in the wallet", lambda: units_of(restored) >= earned)
    restored.run(BALANCE)

    payee, payee_address, _ = new_wallet(founders)
    amount = earned // 16 * 8
    restored.run(SEND.replace("ADDRESS 1.5", f"{payee_address} {amount / UNITS:.9f}"))
    wait_for("the payment", lambda: units_of(payee) == amount)
    for wallet in (restored, payee):
        wallet.run(HISTORY)
    say(f"the miner has earned {earned} units beyond its bond, and paid {amount} of them")
