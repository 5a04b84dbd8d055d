"""For LostResponseIT: evaluates one expression a line, and prints `ok` or an error's code.

Usage: expression_driver.py blocking|asyncio URL, with QUORATE_TOKEN.
Its first line has the public members of the client, and of its leases, locks and leaderships.
"""

import ast
import asyncio
import sys

import quorate


async def main(kind: str, url: str) -> None:
    prefix = "Async" if kind == "asyncio" else ""
    classes = [getattr(quorate, prefix + name) for name in ("Client", "Lock", "Leadership")]
    print(*{name for each in classes for name in dir(each) if name[0] != "_"}, flush=True)
    scope = {"quorate": quorate, "client": classes[0](url, timeout=60), "name": kind}
    while line := await asyncio.to_thread(sys.stdin.readline):
        source = line if prefix else line.replace("await ", "")
        try:
            result = eval(compile(source, kind, "eval", ast.PyCF_ALLOW_TOP_LEVEL_AWAIT), scope)
            if prefix:
                await result
            print("ok", flush=True)
        except quorate.QuorateError as error:
            print(error.code, flush=True)


asyncio.run(main(*sys.argv[1:]))
