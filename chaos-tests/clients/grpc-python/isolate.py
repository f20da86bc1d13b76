"""Runs a Python script in a Linux network namespace that has only loopback: isolate.py 'IP:PORT;...' SCRIPT

The SDK connects a UDP socket to a public address to learn its own, and tests must stay on this machine.
A child process stays outside the namespace and relays the given loopback endpoints. The script sees a dead node as
a connection that closes at once. If this namespace already has only loopback, the script runs without the relay.
"""

import contextlib
import ctypes
import os
import socket
import subprocess
import sys
import threading

CLONE_NEWNET = 0x40000000


def copy(source: socket.socket, target: socket.socket) -> None:
    with contextlib.suppress(OSError):
        target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        while data := source.recv(65536):
            target.sendall(data)
    with contextlib.suppress(OSError):
        target.shutdown(socket.SHUT_RDWR)


def forward(inside: socket.socket) -> None:
    with inside, contextlib.suppress(OSError), socket.create_connection(inside.getsockname()) as outside:
        responses = threading.Thread(target=copy, args=(outside, inside))
        responses.start()
        copy(inside, outside)
        responses.join()


def accept(listener: socket.socket) -> None:
    while True:
        threading.Thread(target=forward, args=(listener.accept()[0],)).start()


def relay(parent: socket.socket) -> None:
    """Serves the listeners that the parent sends, until the parent ends."""
    while descriptors := socket.recv_fds(parent, 1, 1)[1]:
        threading.Thread(target=accept, args=(socket.socket(fileno=descriptors[0]),)).start()
    os._exit(0)


def isolate(endpoints: list[str]) -> None:
    to_child, to_parent = socket.socketpair()
    if os.fork() == 0:
        to_child.close()
        relay(to_parent)
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET) != 0:
        sys.exit(f"cannot create a network namespace: {os.strerror(ctypes.get_errno())}")
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    for endpoint in endpoints:
        host, port = endpoint.split(":")
        with socket.create_server((host, int(port))) as listener:
            socket.send_fds(to_child, [b"L"], [listener.fileno()])
    os.set_inheritable(to_child.detach(), True)


if __name__ == "__main__":
    if [name for _, name in socket.if_nameindex()] != ["lo"]:
        isolate(sys.argv[1].split(";"))
    os.execv(sys.executable, [sys.executable, *sys.argv[2:]])
