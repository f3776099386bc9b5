// Creates DOM nodes. Data reaches the page only as text nodes and attributes, never as markup.

import type { PageData } from "../page-data.ts";

/** Arrays are flattened, and `false` and `undefined` are left out. */
export type Child = Node | string | number | false | undefined | readonly Child[];

type Listeners = {
  readonly [Name in keyof HTMLElementEventMap]?: (event: HTMLElementEventMap[Name]) => void;
};

/** A function listens to the event of its name. `false` and `undefined` omit an attribute. */
export type Attributes = Listeners & { readonly [name: string]: unknown };

export const toNodes = (child: Child): (Node | string)[] => {
  if (child === undefined || child === false) return [];
  if (typeof child !== "object") return [String(child)];
  return child instanceof Node ? [child] : child.flatMap(toNodes);
};

const populate = <E extends Element>(node: E, attributes: Attributes, children: Child): E => {
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === "function") node.addEventListener(name, value as EventListener);
    else if (value !== undefined && value !== false)
      node.setAttribute(name, value === true ? "" : String(value));
  }
  node.append(...toNodes(children));
  return node;
};

export const el = <Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  attributes: Attributes = {},
  ...children: Child[]
): HTMLElementTagNameMap[Tag] => populate(document.createElement(tag), attributes, children);

export const svg = (
  tag: keyof SVGElementTagNameMap,
  attributes: Attributes,
  ...children: Child[]
): SVGElement =>
  populate(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes, children);

export const code = (text: string): HTMLElement => el("code", {}, text);

/** Reads the JSON that document.ts embedded. */
export const readPageData = <Kind extends keyof PageData>(): PageData[Kind] =>
  JSON.parse(document.getElementById("data")!.textContent);
