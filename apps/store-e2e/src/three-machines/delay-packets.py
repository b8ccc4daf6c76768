# Delays the packets that are routed to the interface `slow`, because many kernels lack netem.
# Arguments: the delay, and the time over which it grows, in seconds.
import collections, fcntl, os, select, socket, struct, sys, time

TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x1, 0x1000
delay, ramp = map(float, sys.argv[1:])
tunnel = os.open('/dev/net/tun', os.O_RDWR)
fcntl.ioctl(tunnel, TUNSETIFF, struct.pack('16sH', b'slow', IFF_TUN | IFF_NO_PI))
wire = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_RAW)
wire.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, b'eth0')
print('ready', flush=True)

parent, began, queue = os.getppid(), time.monotonic(), collections.deque()
while os.getppid() == parent:
    if select.select([tunnel], [], [], max(0, queue[0][0] - time.monotonic()) if queue else 1)[0]:
        packet, now = os.read(tunnel, 65536), time.monotonic()
        if packet[0] >> 4 == 4:
            queue.append((now + delay * (min(1, (now - began) / ramp) if ramp else 1), packet))
    while queue and queue[0][0] <= time.monotonic():
        packet = queue.popleft()[1]
        wire.sendto(packet, (socket.inet_ntoa(packet[16:20]), 0))
