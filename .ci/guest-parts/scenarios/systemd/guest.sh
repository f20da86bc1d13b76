#!/bin/bash
# shellcheck disable=SC2034 # for steps.sh
PAGE=install.md

show_logs() {
    systemctl list-units --all --no-pager 'triadmq-*'
    journalctl --boot --no-pager --lines 60 --unit 'triadmq-*'
    find /var/log/triadmq -name '*.log' ! -name 'gc-*' -exec tail --verbose --lines 40 {} +
}

load_credentials() {
    use_release
    # shellcheck source=/dev/null
    . cluster/client/client.env
}

write_files() {
    cp /input/triadmq-*.tar.gz .
    printed 'tar -xzf'
    printed 'export PATH='
    seed_class_archive "$HOME/.cache/triadmq"
    printed 'triad init'
    rm -r cluster
    adapted "triad init ran again with one NameServer and electionTimeout=2000"
    triad init --hosts mq1,mq2,mq3 --namesrvs 1 --dir cluster -D electionTimeout=2000
}

# The addresses of mq2 and mq3 come before the units at each boot.
add_hosts() {
    printf '%s\n' '10.0.0.6 mq2' '10.0.0.7 mq3' >>/etc/hosts
    mkdir /etc/systemd/system/guest-address.service.d
    {
        echo '[Service]'
        printf 'ExecStart=ip address add %s/24 dev lan\n' 10.0.0.{6,7}
    } >/etc/systemd/system/guest-address.service.d/hosts.conf
    ip address add 10.0.0.6/24 dev lan
    ip address add 10.0.0.7/24 dev lan
}

copy_files() {
    local node
    adapted "cp replaces scp; the three hosts are addresses of one guest, so each broker has a bindAddress"
    for node in 0 1 2; do
        cp -rp "cluster/mq$((node + 1))" .
        sed -i -e "\$a bindAddress=10.0.0.$((node + 5))" -e '/^bindAddress=/d' "mq$((node + 1))/broker-a-n$node.properties"
    done
}

install_hosts() {
    printed 'sudo tar'
    printed 'sudo ln'
    adapted "the units use only the C1 compiler, and get a class archive that the host has created"
    mkdir -p /etc/systemd/system/triadmq-.service.d
    printf '%s\n' '[Service]' Environment=JAVA_OPT_EXT=-XX:TieredStopAtLevel=1 >/etc/systemd/system/triadmq-.service.d/emulation.conf
    printf '%s\n' '[Service]' Environment=JAVA_HOME=/opt/java >/etc/systemd/system/triadmq-.service.d/java.conf
    sudo systemctl daemon-reload
    PATH=/opt/triadmq/bin:$PATH seed_class_archive /var/cache/triadmq-triadmq
    printed 'sudo sh mq1/install.sh'
    sudo sh mq2/install.sh
    sudo sh mq3/install.sh
    # The page says that a second run is safe.
    sudo sh mq1/install.sh
    rm -r mq1 mq2 mq3
}

await_ready_brokers() {
    local host
    for host in mq1 mq2 mq3; do
        until is_ok "$host:5557" /readyz; do sleep 1; done
    done
    echo "all brokers are ready"
}

leading_unit() {
    local node=0
    until leads "mq$((node + 1))"; do node=$(((node + 1) % 3)); done
    echo "triadmq-broker-a-n$node"
}

restart_leader() {
    local unit began=$SECONDS
    unit=$(leading_unit)
    echo "restarting the leader $unit"
    systemctl restart "$unit"
    echo "the restart has taken $((SECONDS - began)) s of the guest's clock"
    await_ready_brokers
}

phase_install() {
    write_files
    add_hosts
    copy_files
    install_hosts
    use_release
    await_ready_brokers
    printed '. cluster/client/client.env'
    retry printed 'triad status'
    retry printed 'triad topic create'
    retry printed 'triad group create'
    retry triad message send Orders hello --timeout 30
    create_load_topic
}

# A client that started earlier would only slow the servers down with its retries.
await_first_broker() {
    load_credentials
    until is_ok mq1:5557 /healthz; do sleep 2; done
}

# Returns while the load runs, so the power cut hits it.
load_after_boot() {
    await_first_broker
    start_load
    await_ready_brokers
    await_acks $((100 + RANDOM % 100))
}

phase_cut1() { load_after_boot; }
phase_cut2() { load_after_boot; }
phase_cut3() { load_after_boot; }
phase_cut4() { load_after_boot; }
phase_cut5() { load_after_boot; }

phase_restart() {
    local file
    load_after_boot
    restart_leader
    await_acks 100
    stop_load
    read_back
    # For the next boot. With the default interval of 500 ms, a cut just after an fsync would lose nothing.
    adapted "the control run has flushDiskType=ASYNC_FLUSH and flushIntervalCommitLog=60000"
    for file in /etc/triadmq/broker-a-n?.properties; do
        sed -i '/^flushDiskType=/d' "$file"
        printf '%s\n' flushDiskType=ASYNC_FLUSH flushIntervalCommitLog=60000 >>"$file"
    done
    reboot_afterwards
}

phase_control() { load_after_boot; }

phase_check() {
    await_first_broker
    read_back
    await_ready_brokers
    require_class_archive "$(systemctl show --property MainPID --value triadmq-broker-a-n0)" /var/cache/triadmq-triadmq
}
