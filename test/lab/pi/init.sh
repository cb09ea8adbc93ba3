#!/busybox sh
# The emulated Pi's /init. The kernel's command line sets $address.
if [ "$1" != switched ]; then
  for module in /modules/*; do /busybox insmod "$module"; done
  /busybox mkdir -p /dev /disk
  /busybox mount -t devtmpfs dev /dev
  /busybox mount -t ext4 /dev/vda /disk
  /busybox cp /init /*.deb /disk
  exec /busybox switch_root /disk /usr/bin/busybox sh /init switched
fi

export PATH=/usr/bin:/usr/sbin HOME=/root
/usr/bin/busybox --install -s /usr/bin
mount -t proc proc /proc
mount -t sysfs sys /sys
mount -t devtmpfs dev /dev
mkdir -p /home/pi
chown pi:pi /home/pi
hostname pi
ip link set lo up
ip link set eth0 up
ip address add "$address/24" dev eth0
ip route add default dev eth0

# Serves emulated-pi.ts over the serial console. Commands and their output are in base64.
stty raw -echo
echo '@ 0  '
while read -r user command; do
  rm -f /run/out /run/err
  busybox su "$user" -c "cd; $(echo "$command" | base64 -d)" </dev/null >/run/out 2>/run/err
  echo "@ $? $(base64 -w0 /run/out) $(base64 -w0 /run/err)"
done
