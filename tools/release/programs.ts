import { condaProgram } from '../nodes/conda-program.ts';

const PACKAGES = {
  actionlint: {
    file: 'actionlint-1.7.12-h8bc977c_0.conda',
    sha256: '1fff5ee0d83045ef90104ca83f52b4c44feb4ab2036fc7903fe9733f50721209',
  },
  syft: {
    file: 'syft-1.44.0-hfc2019e_0.conda',
    sha256: '52dd0df33a38f6c4d226431bba6da36e6af9a7ed85d1f30c6909bb307bca5f90',
  },
};

/** The path of a program in the cache. It is downloaded from conda-forge at its first use. */
export function releaseProgram(name: keyof typeof PACKAGES, log: (line: string) => void): Promise<string> {
  return condaProgram('release', name, PACKAGES[name], log);
}
