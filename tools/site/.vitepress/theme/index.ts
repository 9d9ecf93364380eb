import { inBrowser, onContentUpdated, type Theme } from 'vitepress';
import DefaultTheme from 'vitepress/theme';
import './style.css';

const CHOICE = 'haptic-form';

/** Opens the reader's tab, Ingress or Gateway API, in all examples. */
function showChoice(): void {
  for (const label of document.querySelectorAll<HTMLLabelElement>('.vp-code-group label')) {
    const input = label.control as HTMLInputElement;
    if (label.textContent !== localStorage.getItem(CHOICE) || input.checked) continue;
    input.checked = true;
    const position = [...label.parentElement!.querySelectorAll('label')].indexOf(label);
    for (const [index, block] of [...label.parentElement!.nextElementSibling!.children].entries())
      block.classList.toggle('active', index === position);
  }
}

export default {
  extends: DefaultTheme,
  setup() {
    if (!inBrowser) return;
    onContentUpdated(showChoice);
    // The layout of the first page has no landmark for screen readers.
    onContentUpdated(() => document.querySelector('.VPHome')?.setAttribute('role', 'main'));
    document.addEventListener('change', ({ target }) => {
      if (!(target instanceof HTMLInputElement) || !target.matches('.vp-code-group input')) return;
      localStorage.setItem(CHOICE, target.labels![0]!.textContent);
      showChoice();
    });
  },
} satisfies Theme;
