import {
  CollapseSimpleStatement,
  Config,
  formatCode,
  IndentType,
  LuaVersion,
  OutputVerification,
} from '@johnnymorganz/stylua';

/** Lua code as StyLua formats it. */
export function formatted(code: string): string {
  const config = Config.new();
  config.syntax = LuaVersion.Lua54;
  config.column_width = 140;
  config.indent_type = IndentType.Spaces;
  config.indent_width = 2;
  config.collapse_simple_statement = CollapseSimpleStatement.Always;
  return formatCode(code, config, undefined, OutputVerification.Full);
}
