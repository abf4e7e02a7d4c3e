# Runs as root in a fresh Debian: see scripts/check-package.sh. Each command has to succeed.
cd /root || exit
trap 'journalctl --no-pager -u starling' ERR
ok() { echo "ok: $*"; }
has_data() { starling overlay | grep Alpha; }

dpkg -i old.deb
# The package has started the node, and has waited until it accepts connections.
systemctl is-active starling
starling entity put uav-1 '{"label":"Alpha"}'
cp /etc/starling/cookie .
echo STARLING_NAME=app@127.0.0.1 >>/etc/starling/starling.env
ok "installs and starts a node"

setpriv --reuid starling --regid starling --clear-groups starling overlay | grep Alpha
if setpriv --reuid nobody --regid nogroup --clear-groups starling overlay 2>refusal; then exit 1; fi
grep sudo refusal
ok "serves only root and its own user"

dpkg -i new.deb
journalctl -u starling | grep app@127.0.0.1
has_data
cmp cookie /etc/starling/cookie
ok "an upgrade keeps options, cookie and data"

kill -9 "$(systemctl show -P MainPID starling)"
until has_data; do sleep 0.2; done
ok "a killed node starts again"

dpkg -r starling
[ ! -e /usr/bin/starling ]
dpkg -i new.deb
has_data
systemctl disable --now starling
[ "$(systemctl show -P ExecMainStatus starling)" = 0 ]
dpkg -i old.deb
[ "$(systemctl is-active starling)" = inactive ]
ok "a removed package leaves the data, and a disabled service stays disabled"

bash -c '. /usr/share/bash-completion/completions/starling; complete -p starling'
dpkg -P starling
[ ! -e /etc/starling ] && [ ! -e /var/lib/starling ] && [ ! -e /usr/lib/starling ]
ok "a purged package leaves no files"

# The steps of deploy/Dockerfile.
mkdir /opt/starling
tar -xzf starling.tar.gz -C /opt/starling --strip-components 1
ln -s /opt/starling/bin/starling /usr/local/bin/
useradd --uid 10001 --home-dir /home/starling --create-home image
cd /home/starling || exit
as_user=(setpriv --reuid 10001 --regid 10001 --clear-groups env HOME=/home/starling)
"${as_user[@]}" starling certs 127.0.0.1
export STARLING_TLS_CA=certs/ca.pem STARLING_TLS_CERT=certs/127.0.0.1.pem STARLING_TLS_KEY=certs/127.0.0.1-key.pem
"${as_user[@]}" starling node --name a@127.0.0.1 &
node=$!
until "${as_user[@]}" starling-healthcheck; do sleep 0.2; done
"${as_user[@]}" starling node --name b@127.0.0.1 --http off &
until "${as_user[@]}" starling nodes | grep b@127.0.0.1; do sleep 0.2; done
kill $node
wait $node
if "${as_user[@]}" starling-healthcheck; then exit 1; fi
ok "nodes of the archive meet over TLS without root, and the health check of the image works"
