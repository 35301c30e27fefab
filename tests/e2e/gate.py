"""Stands between processes, for tests of links that go wrong."""
import socket
import threading


class Gate:
    """Passes connections on to a port. Whatever it swallows: it closes nothing, as a firewall does."""

    def __init__(self, target):
        self._target = target
        self._is_shut = threading.Event()
        self._forgotten = set()
        self._last_word = None
        self._times_left = 0
        self._listener = socket.create_server(("127.0.0.1", 0))
        self._sockets = []
        self.address = f"127.0.0.1:{self._listener.getsockname()[1]}"
        threading.Thread(target=self._accept, daemon=True).start()

    def shut(self):
        """Swallows everything from now on."""
        self._is_shut.set()

    def shut_after(self, word, times):
        """Swallows everything once these bytes have passed so often."""
        self._last_word, self._times_left = word, times

    def forget(self):
        """Swallows what comes over the connections that there are; new ones work."""
        self._forgotten.update(self._sockets)

    def end(self):
        for each in [self._listener, *self._sockets]:
            try:
                each.shutdown(socket.SHUT_RDWR)
            except OSError:
                pass  # The other side was quicker.
            each.close()

    def _accept(self):
        while True:
            try:
                client, _ = self._listener.accept()
            except OSError:
                return  # Ended.
            self._sockets.append(client)
            try:
                node = socket.create_connection(("127.0.0.1", self._target))
            except OSError:
                client.close()
                continue  # It isn't up yet.
            self._sockets.append(node)
            for way in [(client, node), (node, client)]:
                threading.Thread(target=self._pass_on, args=way, daemon=True).start()

    def _swallows(self, source):
        return self._is_shut.is_set() or source in self._forgotten

    def _count_last_word(self, data):
        if self._last_word and self._last_word in data:
            self._times_left -= 1
            if self._times_left == 0:
                self.shut()

    def _pass_on(self, source, sink):
        try:
            while data := source.recv(65536):
                if not self._swallows(source):
                    self._count_last_word(data)
                    sink.sendall(data)
            if not self._swallows(source):
                sink.shutdown(socket.SHUT_WR)
        except OSError:
            pass  # Closed.
