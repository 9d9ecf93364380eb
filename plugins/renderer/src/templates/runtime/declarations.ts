import {
  filePath,
  type JsonObject,
  type MapContent,
  type ObjectRef,
  type PlannedEvent,
  type Provenance,
} from '@haptic/core/contract';
import { backendDeclaration, type BackendDeclaration } from './backend.ts';
import { crtLine } from './crt-line.ts';
import type { DeclarationLog } from './declaration-log.ts';
import { EntryTag } from './entries.ts';
import type { Memo } from './memo.ts';
import { shown } from './escape.ts';
import { checkFileName } from './file-name.ts';
import { objectRef, objectRefs } from './object-ref.ts';
import { certificatePem } from './pem.ts';
import { plainSize } from './plain-size.ts';
import { checkSectionName, isSecretSection, type SectionDeclaration } from './section.ts';
import { SiteError } from './site-error.ts';
import { kindOf, text } from './values.ts';

const bindAddress = /^[^\s"'\\#$%{}\0-\x20\x7f]+$/;

/** Checks the arguments of declaring tags, such as `{% backend %}` and `{% entry %}`, and adds the results to the render's output. */
export class Declarations {
  /** Objects of the current section or backend. */
  objects: readonly ObjectRef[] = [];
  /** Whether the current section or backend is secret. */
  isSecret = false;
  readonly #maps: Readonly<Record<string, MapContent>>;
  readonly #log: DeclarationLog;
  readonly #memo: Memo;

  constructor(maps: Readonly<Record<string, MapContent>>, log: DeclarationLog, memo: Memo) {
    this.#maps = maps;
    this.#log = log;
    this.#memo = memo;
  }

  /** Adds the Kubernetes objects of the enclosing section or backend to a tag's template location. */
  #from(provenance: Provenance, objects: readonly ObjectRef[] = this.objects): Provenance {
    const { snippet, source, line } = provenance;
    return objects.length === 0 ? provenance : { snippet, source, line, objects };
  }

  openSection(name: unknown, objects: unknown, options: unknown, site: number): SectionDeclaration {
    const known = checkSectionName(name, site);
    this.objects = objectRefs(objects, site);
    this.isSecret = isSecretSection(options, site);
    return { name: known, secret: this.isSecret };
  }

  closeSection(opened: SectionDeclaration, body: string, provenance: Provenance, site: number): void {
    this.#log.count(body.length, site);
    const piece = {
      kind: 'section',
      ...opened,
      text: withLineEnd(body),
      provenance: this.#from(provenance),
    } as const;
    this.#log.add('pieces', piece);
    this.#close();
  }

  openBackend(declaration: unknown, site: number): BackendDeclaration {
    const opened = backendDeclaration(declaration, site);
    this.objects = objectRefs(opened.objects, site);
    this.isSecret = opened.secret;
    return opened;
  }

  closeBackend(
    { name, from, mode, servers, secret }: BackendDeclaration,
    body: string,
    provenance: Provenance,
    site: number,
  ): void {
    this.#log.count(body.length, site);
    const where = this.#from(provenance);
    this.#log.add('pieces', {
      kind: 'backend',
      name,
      from,
      mode,
      servers,
      body: withLineEnd(body),
      secret,
      provenance: where,
    });
    this.#close();
  }

  #close(): void {
    this.objects = [];
    this.isSecret = false;
  }

  profiles(provenance: Provenance): void {
    this.#log.add('pieces', { kind: 'profiles', provenance });
  }

  bind(address: unknown, provenance: Provenance, site: number): void {
    if (typeof address !== 'string' || !bindAddress.test(address)) {
      const found = typeof address === 'string' ? shown(address) : kindOf(address);
      throw new SiteError(site, `the address of a bind is ${found}, expected one word such as ":80"`);
    }
    this.#log.count(address.length, site);
    this.#log.add('binds', { address, provenance: this.#from(provenance) });
  }

  entry(map: unknown, key: unknown, value: unknown, provenance: Provenance, site: number): void {
    new EntryTag(this.#maps, map, this.#log, site).one(key, value, this.#from(provenance));
  }

  entries(map: unknown, list: unknown, provenance: Provenance, site: number): void {
    const tag = new EntryTag(this.#maps, map, this.#log, site);
    const key = this.#memo.key(provenance, [map], this.objects);
    this.#memo.entries(key, (known) => tag.all(list, this.#from(provenance), known));
  }

  certificate(name: unknown, secret: unknown, provenance: Provenance, site: number): void {
    const objects = typeof secret === 'object' && secret !== null ? [objectRef(secret, site)] : this.objects;
    const pem = certificatePem(secret, site);
    this.#log.count(pem.length, site);
    this.#log.add('certificates', {
      name: checkFileName(name, site),
      pem,
      provenance: this.#from(provenance, objects),
    });
  }

  crtLine(parts: readonly unknown[], provenance: Provenance, site: number): void {
    const line = crtLine(parts, site);
    this.#log.count(line.options.length + line.sni.join(' ').length, site);
    this.#log.addToFile('crtLines', line.list, [{ ...line, provenance: this.#from(provenance) }]);
  }

  status(object: unknown, conditions: unknown, site: number): void {
    if (!Array.isArray(conditions)) {
      throw new SiteError(site, `the conditions of a status are ${kindOf(conditions)}, expected a list`);
    }
    this.#log.count(guardedSize(conditions, site), site);
    const status = { object: { ...objectRef(object, site) }, conditions } as unknown as JsonObject;
    this.#log.add('statuses', status);
  }

  warn(object: unknown, reason: unknown, message: unknown, site: number): void {
    if (typeof reason !== 'string' || !/^[A-Z][A-Za-z0-9]*$/.test(reason)) {
      throw new SiteError(site, 'the reason of a warning is one word such as "BackendNotFound"');
    }
    const event: PlannedEvent = { object: objectRef(object, site), reason, message: text(message, site) };
    this.#log.count(event.message.length, site);
    this.#log.add('events', event);
  }

  /** Implements `files.put(kind, name, text)`. Returns the file's path. */
  put(kind: unknown, name: unknown, content: unknown, provenance: Provenance, site: number): string {
    if (kind !== 'file' && kind !== 'ca' && kind !== 'ticket-keys' && kind !== 'token-key')
      throw new SiteError(site, 'files.put makes files of kind "file", "ca", "ticket-keys" or "token-key"');
    if (typeof content !== 'string' || content.includes('\0')) {
      throw new SiteError(site, `the content of a file is a text without NUL, not ${kindOf(content)}`);
    }
    const file = checkFileName(name, site);
    const from = this.#from(provenance);
    this.#log.count(content.length, site);
    this.#log.add('files', {
      kind,
      name: file,
      text: content,
      reloadOnChange: true,
      secret: kind === 'ticket-keys',
      provenance: from,
    });
    return filePath(kind, file);
  }
}

function guardedSize(conditions: readonly unknown[], site: number): number {
  try {
    return plainSize(conditions);
  } catch (error) {
    throw new SiteError(site, `the conditions of a status are ${(error as Error).message}`);
  }
}

function withLineEnd(body: string): string {
  return body === '' || body.endsWith('\n') ? body : `${body}\n`;
}
