import type { CondaPackage } from './conda.ts';

/** The release of Kubernetes of clusters with nodes: the newest one that conda-forge has. */
export const nodeMinor = '1.34';

/** Part of the cache key. Raise it when the cached folder changes for another reason than the package lists. */
export const layout = 2;

/** The release of Debian whose container programs run on Debian 12 and on everything newer. */
export const debianSuite = 'bookworm';
export const debianPackages = [
  'containerd',
  'runc',
  'containernetworking-plugins',
  'nftables',
  'iptables',
  'busybox-static',
];

export const condaPackages: readonly CondaPackage[] = [
  {
    file: 'kubernetes-server-1.34.3-h6950dcc_0.conda',
    sha256: '631a0431adb3dde7c9599b4dc0f8b8b2c53d2c7bb3b1dc558f66adef0024c907',
    programs: ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'],
  },
  {
    file: 'kubernetes-node-1.34.3-h6950dcc_0.conda',
    sha256: 'd1f62e267993e810823d9feecd9937b0295115d285a703e345630a9df4131c16',
    programs: ['kubelet', 'kube-proxy'],
  },
  {
    file: 'kubernetes-client-1.34.3-h6950dcc_0.conda',
    sha256: '1d64241b9bc5bd6513094543b98e19ce80918b9df392cee6e001aebaafadcc8e',
    programs: ['kubectl'],
  },
  {
    file: 'coredns-1.8.4-ha8f183a_0.tar.bz2',
    sha256: 'c08a38880c25d4e5ac2be81f308530d3be55a25b7ee6cbeea67552a449273c7e',
    programs: ['coredns'],
  },
];
