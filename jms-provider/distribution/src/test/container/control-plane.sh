# shellcheck shell=bash
# Starts etcd, the Kubernetes API server and its controllers on a host of host.sh, and points kubectl and helm at them.
set -euo pipefail
mkdir /run/kubernetes
cd /run/kubernetes

openssl genrsa -out accounts.key 2048
echo test,admin,1,system:masters >tokens
etcd --data-dir etcd &>etcd.log &
kube-apiserver --etcd-servers=http://127.0.0.1:2379 --cert-dir=. --bind-address=127.0.0.1 --advertise-address=192.0.2.1 \
    --endpoint-reconciler-type=none --token-auth-file=tokens --service-account-{key,signing-key}-file=accounts.key \
    --service-account-issuer=https://localhost --service-cluster-ip-range=198.51.100.0/24 &>apiserver.log &

kubectl config set-cluster test --server=https://127.0.0.1:6443 --insecure-skip-tls-verify
kubectl config set-credentials test --token=test
kubectl config set-context test --cluster=test --user=test
kubectl config use-context test
until kubectl get --raw /readyz 2>/dev/null; do
    [ $SECONDS -lt 100 ] || { tail etcd.log apiserver.log >&2 && exit 1; }
    sleep 1
done

kube-controller-manager --kubeconfig="$HOME/.kube/config" --leader-elect=false --secure-port=0 \
    --controllers=statefulset,job,serviceaccount,garbagecollector,persistentvolume-binder,pvc-protection &>controllers.log &
